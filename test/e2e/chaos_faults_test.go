//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/test/e2e/internal/chaos"
)

// injection is one fault of TestChaos, in a subtest of its own. The subtest fails if the fault has no effect.
type injection struct {
	intake
	step    chaos.Step
	fault   chaos.Fault
	end     time.Time // of the run
	targets *sync.Map // the UIDs of pods and the names of nodes that have a fault now

	database *replicated // of the production set-up, or nil
}

// faults has the function of each kind of fault. Faults of one group wait for each other, so
// that one node and some workers always work.
var faults = map[chaos.Kind]struct {
	group  string
	inject func(*injection)
}{
	chaos.KillWorker:      {"kill", (*injection).killWorker},
	chaos.ForceDelete:     {"deletion", (*injection).forceDelete},
	chaos.Evict:           {"eviction", (*injection).evict},
	chaos.ShortCut:        {"node", (*injection).cutNode},
	chaos.LongCut:         {"node", (*injection).cutNode},
	chaos.OneWayCut:       {"one way", (*injection).cutOneWay},
	chaos.DNSOutage:       {"dns", (*injection).stopDNS},
	chaos.BreakWorker:     {"broken", (*injection).failJobs},
	chaos.KillProducer:    {"producer", (*injection).endProducer},
	chaos.DeleteProducer:  {"producer", (*injection).endProducer},
	chaos.RestartOperator: {"operator", (*injection).restartOperator},
	chaos.Stranger:        {"stranger", (*injection).intrude},

	// These come one at a time, so they need no group.
	chaos.DatabaseAway:    {inject: (*injection).stopDatabase},
	chaos.DatabaseCut:     {inject: (*injection).cutDatabase},
	chaos.Promotion:       {inject: (*injection).promote},
	chaos.NewPassword:     {inject: (*injection).changePassword},
	chaos.Rollout:         {inject: (*injection).rollOut},
	chaos.BadRollout:      {inject: (*injection).rollOutBadly},
	chaos.Drains:          {inject: (*injection).drainNodes},
	chaos.CrashNode:       {inject: (*injection).crashProducerNode},
	chaos.FreezeProducer:  {inject: (*injection).freezeProducer},
	chaos.OperatorNode:    {inject: (*injection).crashOperatorNode},
	chaos.APIOutage:       {inject: (*injection).freezeAPIServer},
	chaos.RestartInOutage: {inject: (*injection).freezeAPIServer},
	chaos.BadRelease:      {inject: (*injection).releaseBadly},
	chaos.ServiceOutage:   {inject: (*injection).stopService},
}

// inject follows a plan, and returns the faults that took place when all have ended.
func inject(t *testing.T, in intake, plan []chaos.Step, end time.Time) []chaos.Fault {
	groups := map[string]*sync.Mutex{}
	for _, f := range faults {
		groups[f.group] = &sync.Mutex{}
	}
	var running sync.WaitGroup
	var targets sync.Map
	done := make([]chaos.Fault, len(plan))
	start := time.Now()
	for n, step := range plan {
		<-time.After(time.Until(start.Add(step.At)))
		running.Go(func() {
			kind := faults[step.Kind]
			groups[kind.group].Lock()
			defer groups[kind.group].Unlock()
			t.Run(fmt.Sprintf("%d-%s", n+1, step.Kind), func(t *testing.T) {
				j := &injection{intake: in.within(t), step: step, end: end, targets: &targets}
				t.Cleanup(func() { done[n] = j.fault })
				kind.inject(j)
			})
		})
	}
	running.Wait()
	return slices.DeleteFunc(done, func(f chaos.Fault) bool { return f.From.IsZero() })
}

// during records a fault that lasts while do runs.
func (j *injection) during(target string, do func()) {
	j.Helper()
	j.fault.Kind, j.fault.From = j.step.Kind, time.Now()
	defer func() {
		j.Helper()
		j.fault.To = time.Now()
		j.Logf("%s to %s: %s", j.fault.From.Format("15:04:05.000"), j.fault.To.Format("15:04:05.000"), target)
	}()
	do()
}

// atWorker is during for a fault of one pod.
func (j *injection) atWorker(pod *corev1.Pod, do func()) {
	j.Helper()
	j.fault.Pod = string(pod.UID)
	j.during(fmt.Sprintf("pod %s (%s) on %s", pod.Name, pod.UID, pod.Spec.NodeName), do)
}

// claim keeps other faults from choosing a pod or a node until this fault ends.
func (j *injection) claim(target string) bool {
	if _, taken := j.targets.LoadOrStore(target, true); taken {
		return false
	}
	j.Cleanup(func() { j.targets.Delete(target) })
	return true
}

// victim waits for a worker without a fault that runs a short job, which shows that it still gets jobs.
func (j *injection) victim() (victim *corev1.Pod) {
	j.Helper()
	j.eventually("a worker that gets jobs", func() error {
		status, err := j.briefStatus()
		if err != nil {
			return err
		}
		pods, err := j.listWorkers("workers")
		if err != nil {
			return err
		}
		slots := status.Workers
		for n := range slots {
			slot := slots[(n+j.step.Pick)%len(slots)]
			pod := pods[slot.Pod]
			_, cut := j.targets.Load(pod.Spec.NodeName)
			working := strings.HasPrefix(slot.Running, chaos.ShortPrefix) && !slot.Suspended && !slot.Draining
			if working && !cut && isReady(&pod) && stays(&pod) && j.claim(string(pod.UID)) {
				victim = &pod
				return nil
			}
		}
		return fmt.Errorf("the slots are %+v", slots)
	})
	return victim
}

func (j *injection) killWorker() {
	pod := j.victim()
	j.atWorker(pod, func() { j.kill(pod, "SIGKILL") })
	j.awaitEnd(pod)
}

func (j *injection) forceDelete() {
	pod := j.victim()
	j.atWorker(pod, func() { j.must(env.api.Delete(j.ctx, pod, client.GracePeriodSeconds(0)), "delete pod "+pod.Name) })
	j.awaitEnd(pod)
}

func (j *injection) evict() {
	pod := j.victim()
	j.atWorker(pod, func() {
		j.must(env.api.SubResource("eviction").Create(j.ctx, pod, &policyv1.Eviction{}), "evict pod "+pod.Name)
	})
	j.awaitEnd(pod)
}

// awaitEnd waits until a pod is gone, or its container has ended.
func (j *injection) awaitEnd(pod *corev1.Pod) {
	j.Helper()
	j.eventually("the end of the container of pod "+pod.Name, func() error {
		now := &corev1.Pod{}
		if err := j.get(pod.Name, now); err != nil || now.UID != pod.UID {
			return client.IgnoreNotFound(err)
		}
		if c := now.Status.ContainerStatuses[0]; c.State.Running != nil && c.ContainerID == pod.Status.ContainerStatuses[0].ContainerID {
			return errors.New("it runs")
		}
		return nil
	})
}

func (j *injection) cutNode() {
	pod := j.victim()
	node := pod.Spec.NodeName
	j.claim(node)
	j.fault.Node = node
	j.during(node, func() {
		defer j.mender(node)()
		j.must(env.node(j.ctx, "cut", node), "cut off "+node)
		end := time.Now().Add(j.step.Length)
		ctx, cancel := context.WithTimeout(j.ctx, 2*time.Second)
		defer cancel()
		if env.pods.CoreV1().RESTClient().Get().AbsPath("/api/v1/nodes", node, "proxy/healthz").Do(ctx).Error() == nil {
			j.Errorf("the cut had no effect: the kubelet of %s answers", node)
		}
		if j.step.Kind == chaos.LongCut {
			j.awaitUnbound(pod)
		}
		<-time.After(time.Until(end))
	})
}

func (j *injection) cutOneWay() {
	pod := j.victim()
	j.atWorker(pod, func() {
		dropped, restore := j.drop(fmt.Sprintf("ip daddr %s tcp dport %d", pod.Status.PodIP, podenv.DefaultRemotingPort), pod.Spec.NodeName)
		defer restore()
		j.awaitUnbound(pod)
		<-time.After(time.Until(j.fault.From.Add(j.step.Length)))
		j.must(dropped(), "the cut had no effect")
	})
}

// awaitUnbound waits until the producer has no slot of a pod, and so has requeued its jobs. It logs the steps to that.
func (j *injection) awaitUnbound(pod *corev1.Pod) {
	j.Helper()
	last := ""
	j.eventually("the slots of pod "+pod.Name+" gone from the producer", func() error {
		<-time.After(250 * time.Millisecond)
		status, err := j.briefStatus()
		if err != nil {
			return err
		}
		bound, suspended, jobs := 0, 0, 0
		for _, slot := range status.Workers {
			if !strings.HasPrefix(slot.Host, pod.Status.PodIP+":") {
				continue
			}
			bound++
			jobs += slot.InFlight
			if slot.Suspended {
				suspended++
			}
		}
		state := fmt.Sprintf("%d slots, %d suspended", bound, suspended)
		if status.Since.After(j.fault.From) {
			state += " (at a new producer)"
		}
		if state != last {
			j.Logf("after %.1f s, pod %s has %d jobs in %s", time.Since(j.fault.From).Seconds(), pod.Name, jobs, state)
			last = state
		}
		if bound > 0 {
			return errors.New(last)
		}
		return nil
	})
}

func (j *injection) stopDNS() {
	j.during("all nodes", func() {
		dropped, restore := j.drop("meta l4proto { tcp, udp } th dport 53", safeNode, "node2", "node3")
		defer restore()
		<-time.After(j.step.Length)
		j.eventually("a look-up without an answer", func() error {
			_, _ = j.briefStatus() // the caller of the production set-up looks the intake up for that
			return dropped()
		})
	})
}

var somePackets = regexp.MustCompile(`counter packets [1-9]`)

// drop makes nodes drop the packets of pods that match an nftables expression, until restore is called.
// dropped returns an error if there was no such packet yet.
func (j *injection) drop(match string, nodes ...string) (dropped func() error, restore func()) {
	j.Helper()
	table := "ip " + string(j.step.Kind)
	restore = func() {
		for _, node := range nodes {
			if _, err := env.onNode(j.ctx, node, "nft", "add table "+table+"; delete table "+table); err != nil {
				j.Errorf("stop dropping packets: %v", err)
			}
		}
	}
	for _, node := range nodes {
		rules := fmt.Sprintf("table %s { chain pods { type filter hook forward priority 0; %s counter drop; }; }", table, match)
		if _, err := env.onNode(j.ctx, node, "nft", rules); err != nil {
			restore()
			j.Fatalf("drop packets: %v", err)
		}
	}
	return func() error {
		for _, node := range nodes {
			if rules, err := env.onNode(j.ctx, node, "nft", "list table "+table); err != nil || somePackets.MatchString(rules) {
				return err
			}
		}
		return errors.New("no packet was dropped")
	}, restore
}

// failJobs breaks a worker until its time is up, it is replaced or the run ends. The records show the effect.
func (j *injection) failJobs() {
	pod := j.victim()
	j.atWorker(pod, func() {
		defer j.breakWorker(pod)()
		end := time.Now().Add(min(j.step.Length, max(time.Until(j.end), 30*time.Second)))
		for time.Now().Before(end) && j.remains(pod) {
			<-time.After(time.Second)
		}
	})
}

func (j *injection) endProducer() {
	pod := j.awaitReady(func() ([]corev1.Pod, error) { return []corev1.Pod{*j.producerPod("jobs")}, nil })
	old := j.now()
	j.during("pod "+pod.Name, func() {
		if j.step.Kind == chaos.KillProducer {
			j.kill(pod, "SIGKILL")
		} else {
			j.must(env.api.Delete(j.ctx, pod), "delete pod "+pod.Name)
		}
		j.eventually("a new producer", func() error {
			status, err := j.briefStatus()
			if err == nil && status.Since.Equal(old.Since) {
				return errors.New("the old one answers")
			}
			return err
		})
	})
	j.awaitEnd(pod)
}

// restartOperator also deletes the killed pod, because the kubelet's backoff would grow to minutes.
func (j *injection) restartOperator() {
	pods := func() ([]corev1.Pod, error) { return operatorPods(j.ctx) }
	pod := j.awaitReady(pods)
	j.during("pod "+pod.Name, func() {
		j.kill(pod, "SIGKILL")
		j.must(env.api.Delete(j.ctx, pod), "delete pod "+pod.Name)
		next := j.awaitReady(pods)
		j.eventually("pod "+next.Name+" as the leader", func() error {
			leader, err := j.leadingOperator()
			if err == nil && leader != next.Name {
				return fmt.Errorf("the leader is %q", leader)
			}
			return err
		})
	})
}

// intrude lets another namespace try the intake and run a worker. The production set-up's NetworkPolicy gives it no answer.
func (j *injection) intrude() {
	outsider := newStranger(j.TB, j.ns)
	j.during("namespace "+outsider.ns, func() {
		outsider.startWorker()
		for end := time.Now().Add(j.step.Length); time.Now().Before(end); <-time.After(time.Second) {
			runs := j.recorded()
			for _, answer := range outsider.ask(runs[len(runs)-1].Job) {
				require.Regexp(j, `^(403|503|no answer)`, answer)
			}
		}
		if j.database == nil {
			outsider.isRefused(chaos.ShortPrefix + "1")
		}
		outsider.awaitFailedWorker()
		require.Empty(j, outsider.recorded(), "the runs of the stranger's worker")
	})
}

// stopService checks that each run of a job is a new attempt.
func (j *injection) stopService() {
	j.during("all workers", func() {
		defer j.beginOutage()()
		<-time.After(chaos.LongestJob) // until then, a job from before the outage can succeed
		j.awaitJobsFailing(metav1.ConditionTrue, v1alpha1.ReasonCircuitBreakerTripped, topCommand)
		from := len(j.recorded())
		j.keepsJobsFor(j.step.Length)
		attempts := map[string]int{}
		for _, r := range j.recorded()[from:] {
			if r.Event == "start" {
				require.Greater(j, r.Attempt, attempts[r.Job], "the attempt of job %s", r.Job)
				attempts[r.Job] = r.Attempt
			}
		}
		require.NotEmpty(j, attempts, "no job ran")
		j.Logf("%d jobs ran, and %d are delayed", len(attempts), j.now().Delayed)
	})
	j.awaitJobsFailing(metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// drainNodes evicts only Workpull's pods. The database and the caller stay, and so does a producer whose volume is on its node.
func (j *injection) drainNodes() {
	nodes, awaitRecovery := []string{"node2", "node3"}, func() { j.awaitPool("workers") }
	if j.database != nil {
		nodes, awaitRecovery = append([]string{safeNode}, nodes...), j.awaitRecovery
	}
	j.during(strings.Join(nodes, ", "), func() {
		for _, node := range nodes {
			j.cordon(node)
			j.kubectl("drain", node, "--pod-selector="+v1alpha1.LabelProducer+"=jobs", "--delete-emptydir-data", patience)
			awaitRecovery()
			j.kubectl("uncordon", node)
		}
	})
}

// awaitReady waits until a listed pod is ready and not being deleted, and returns it.
func (j *injection) awaitReady(list func() ([]corev1.Pod, error)) (ready *corev1.Pod) {
	j.Helper()
	j.eventually("a ready pod", func() error {
		pods, err := list()
		for _, pod := range pods {
			if isReady(&pod) && stays(&pod) {
				ready = &pod
				return nil
			}
		}
		return errors.Join(err, fmt.Errorf("none of %d is ready", len(pods)))
	})
	return ready
}
