package dev

import (
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/controllers/workerbudget"
	"github.com/workpull/operator/controllers/workerpool"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
)

// pool starts and stops the workers of a WorkerPool as the scaling decisions say.
type pool struct {
	machine     *machine
	object      *v1alpha1.WorkerPool
	autoscaling *scaling.Autoscaling // nil for a fixed pool
	producer    *producer
	// requests is what each worker counts for in a budget.
	requests corev1.ResourceList

	workers []*instance // oldest first
	order   elastic.Order
	// warm is set once a worker has been ready since the pool was last empty or restarted. Until then only the first
	// worker starts, so that `go run` compiles once and its errors show once.
	warm bool
	// tried is set once a worker has been ready since the pool was last restarted.
	tried bool
	// startTime is how long that first worker last took to become ready.
	startTime time.Duration
	// ended is set when local mode stops.
	ended bool
}

func newPool(m *machine, object *v1alpha1.WorkerPool, producer *producer) (*pool, error) {
	p := &pool{machine: m, object: object, producer: producer}
	p.autoscaling, _ = workerpool.AutoscalingOf(object.Spec.Autoscaling) // manifest.Read has refused invalid schedules
	p.requests = workerbudget.Requests(p.pod(0))
	most := p.desired()
	if p.autoscaling != nil {
		most = p.autoscaling.MaxReplicas
	}
	m.console.Reserve(children.PodName(object.Name, max(most-1, 0)))
	return p, p.checkCommands()
}

// checkCommands reports mistakes before a worker starts. A pool that never has one needs no command.
func (p *pool) checkCommands() error {
	if p.object.Spec.Suspend || p.autoscaling == nil && p.desired() == 0 {
		return nil
	}
	_, err := p.commands(p.pod(0), nil)
	return err
}

func (p *pool) step(now time.Time) {
	if !p.producer.started {
		return
	}
	first := p.first()
	for _, w := range p.workers {
		phase, since := w.phase, w.since
		if p.warm || w == first || phase == scaling.Terminating {
			w.step(now)
		}
		if !p.warm && phase == scaling.Starting && w.phase == scaling.Ready {
			p.startTime = now.Sub(since)
		}
		p.warm = p.warm || w.phase == scaling.Ready
		p.tried = p.tried || p.warm
		if w.stopped() {
			p.machine.ports.release(w.ports)
			p.machine.removePod(w.pod)
		}
	}
	p.workers = slices.DeleteFunc(p.workers, (*instance).stopped)
	p.warm = p.warm && len(p.workers) > 0
	p.observeBudget()
	order, decided := p.machine.decisions.Observe(p.key(), p.view())
	// Stale but not yet Silent: the producer's first answer is on its way, and a decision would report it as missing.
	awaitingFirstAnswer := order.Stale && !p.machine.decisions.Report(producerOf(p.producer.pod), "").Silent
	if decided && !awaitingFirstAnswer {
		p.carryOut(order, now)
	}
}

// first returns the oldest worker that is not stopping, or nil.
func (p *pool) first() *instance {
	if i := slices.IndexFunc(p.workers, func(w *instance) bool { return w.phase != scaling.Terminating }); i >= 0 {
		return p.workers[i]
	}
	return nil
}

// view returns the pool as decisions are made from it.
func (p *pool) view() elastic.Pool {
	spec := &p.object.Spec
	view := elastic.Pool{Producer: p.producer.name, Pool: scaling.Pool{
		Name: p.object.Name, Weight: spec.Weight, Slots: int(spec.Worker.Concurrency), Replicas: new(int32(p.desired())),
		Autoscaling: p.autoscaling, Suspend: spec.Suspend, StartTime: p.startTime,
		TriesTemplate: spec.Strategy.TryTemplate && !spec.Suspend && !p.tried,
	}}
	first := p.first()
	for _, w := range p.workers {
		worker := scaling.Worker{Name: string(w.pod.UID), Phase: w.phase, Since: w.since, Slots: view.Slots}
		// Workers that wait for a failing first one count as failing too, so that other pools take their share.
		if !p.warm && w.phase == scaling.Starting && first.phase == scaling.Failing {
			worker.Phase, worker.Since = first.phase, first.since
		}
		view.Workers = append(view.Workers, worker)
	}
	return view
}

func (p *pool) desired() int {
	switch {
	case p.object.Spec.Suspend:
		return 0
	case p.autoscaling != nil:
		return int(p.order.Decision.Desired)
	default:
		return int(*p.object.Spec.Replicas)
	}
}

// carryOut stops the workers that the producer has retired and found empty, and adds the missing ones that its
// budget admits.
func (p *pool) carryOut(order elastic.Order, now time.Time) {
	before := p.desired()
	p.order = order
	if p.desired() != before {
		p.machine.say("Scaling %s from %d to %d. %s", p.object.Name, before, p.desired(), order.Decision.Message)
	}
	missing, taken := p.desired(), map[string]bool{}
	for _, w := range p.workers {
		taken[w.pod.Name] = true
		if order.Delete[w.pod.UID] {
			w.stop(now)
		}
		if w.phase != scaling.Terminating && !order.Leaving[w.pod.UID] {
			missing--
		}
	}
	if missing = p.admit(missing); missing > 0 {
		p.machine.decisions.Creating(p.key(), missing)
	}
	for slot := 0; missing > 0; slot++ {
		if !taken[children.PodName(p.object.Name, slot)] {
			p.add(slot, now)
			missing--
		}
	}
}

func (p *pool) add(slot int, now time.Time) {
	w := newInstance(p.machine, p.pod(slot), now)
	w.startupDeadline = time.Duration(*p.object.Spec.StartupDeadlineSeconds) * time.Second
	w.readyHint = "call worker.Main or worker.Run" + goRunHint
	variables := []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.HealthPort}
	switch handler := p.object.Spec.Worker.Handler; {
	case handler == nil:
	case handler.Exec != nil:
		w.readyHint = "be a command that the agent can start"
	case handler.Pull != nil:
		w.readyHint = "ask for jobs at the URL in the variable " + podenv.AgentURL + ", which differs for each worker, and retry until the agent listens"
		variables = append(variables, podenv.PullPort)
	default:
		w.readyHint = "call serve, or listen on the port in the variable PORT, which differs for each worker, and not answer 503"
		if path := handler.HTTP.ReadyPath; path != "" {
			w.readyHint = "listen on the port in the variable PORT, which differs for each worker, and answer GET " + path + " with 2xx"
		}
		variables = append(variables, podenv.HandlerPort, podenv.ServePort)
	}
	w.commands = func() (c commands, err error) {
		// Each start gets new ports, because the last one may have failed on a port that another program took.
		p.machine.ports.release(w.ports)
		if w.ports, err = p.machine.ports.take(variables...); err != nil {
			return c, err
		}
		return p.commands(w.pod, w.ports)
	}
	p.workers = append(p.workers, w)
	p.machine.addPod(w.pod)
}

// members returns the gossip addresses of the running workers that are members of the producer's cluster.
func (p *pool) members() (addresses []string) {
	for _, w := range p.workers {
		if w.run != nil && p.object.Spec.Worker.Membership == v1alpha1.MembershipMember {
			addresses = append(addresses, address(w.ports[podenv.GossipPort]))
		}
	}
	return addresses
}

// end stops the decisions about the pool.
func (p *pool) end() {
	p.machine.decisions.Forget(p.key())
	p.order, p.ended = elastic.Order{}, true
}

func (p *pool) pod(slot int) *corev1.Pod { return place(children.WorkerPod(p.object, slot, "local")) }

func (p *pool) commands(pod *corev1.Pod, own portSet) (commands, error) {
	settings := own.environment()
	settings[podenv.ProducerHost] = loopback
	settings[node.ProducerPort] = strconv.Itoa(p.producer.ports[podenv.RemotingPort])
	settings[podenv.LinkPort] = strconv.Itoa(p.producer.ports[podenv.LinkPort])
	settings[node.Seeds] = address(p.producer.ports[podenv.GossipPort])
	user := program{container: v1alpha1.WorkerContainer, runName: p.object.Name}
	kind, userSettings := p.object.Spec.Worker.Handler, map[string]string{podenv.Port: settings[podenv.HandlerPort], podenv.ServePort: settings[podenv.ServePort]}
	switch {
	case kind == nil:
		main, err := p.machine.command(pod, user, settings)
		return commands{main: main}, err
	case kind.Exec != nil:
		// The job's command is resolved like that of a container, and the agent is put before it.
		pod = pod.DeepCopy()
		c := container(&pod.Spec, user.container)
		c.Command, c.Args = kind.Exec.Command, nil
		main, err := p.machine.command(pod, user, settings)
		main.Args = slices.Concat(p.machine.StockAgent, main.Args)
		return commands{main: main}, err
	case kind.Pull != nil:
		userSettings = map[string]string{podenv.AgentURL: "http://" + address(own[podenv.PullPort])}
	}
	handler, err := p.machine.command(pod, user, userSettings)
	if err != nil {
		return commands{}, err
	}
	agent, err := p.machine.command(pod, program{container: v1alpha1.AgentContainer, stock: p.machine.StockAgent}, settings)
	return commands{main: agent, handler: &handler, pulls: kind.Pull != nil}, err
}

func (p *pool) key() types.NamespacedName {
	return types.NamespacedName{Namespace: p.object.Namespace, Name: p.object.Name}
}
