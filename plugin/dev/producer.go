package dev

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/node"
)

// producer runs a Producer as one process with an embedded queue. It keeps its ports across restarts, so that its
// workers find it again.
type producer struct {
	*instance
	name     string
	object   *v1alpha1.Producer
	queueDir string
	sources  []v1alpha1.Source
	started  bool // it has been ready
	advised  bool // the user was told how to see its dead jobs
	view     atomic.Pointer[control.View]
	control  *control.Client // nil until it has started
	// heldLanes identifies the lanes without a pool of which the user was told last.
	heldLanes string
	// retryWanted is set from a restart of workers or of local mode until the failed jobs are redriven.
	retryWanted bool
}

func newProducer(m *machine, object *v1alpha1.Producer) (*producer, error) {
	dir, err := filepath.Abs(filepath.Join(m.DataDir, object.Name))
	if err != nil {
		return nil, err
	}
	p := &producer{instance: newInstance(m, producerPod(object), time.Now()), name: object.Name, object: object, queueDir: filepath.Join(dir, "queue"), sources: object.Spec.SourceList()}
	p.startupDeadline, p.readyHint = time.Duration(v1alpha1.DefaultStartupDeadlineSeconds)*time.Second, "call producer.Run"+goRunHint
	if _, err := os.Stat(p.queueDir); err == nil { // the code may have been fixed since the last start
		p.retryWanted = true
	}
	main := program{container: v1alpha1.ProducerContainer, runName: producerRunPrefix + p.name}
	if container(&p.pod.Spec, main.container).Image == "" {
		main.stock = m.StockProducer
	}
	p.commands = func() (commands, error) {
		settings := p.ports.environment()
		settings[podenv.QueueDir], settings[podenv.LocalMode] = p.queueDir, m.serverURL
		settings[podenv.LanesFile], settings[podenv.PeriodicFile] = p.path(lanesFile), p.path(periodicFile)
		settings[node.Seeds] = strings.Join(p.members(), ",")
		if main.stock != nil && m.Run[main.runName] == "" {
			settings["HOME"] = filepath.Dir(dir) // GoAkt writes files there
		}
		command, err := m.command(p.pod, main, settings)
		return commands{main: command}, err
	}
	m.console.Reserve(p.pod.Name)
	_, err = p.commands() // report mistakes before anything starts
	return p, err
}

// The files that a producer follows. In a cluster, they come from a Secret.
const lanesFile, periodicFile = "lanes.json", "periodic.json"

func (p *producer) path(file string) string { return filepath.Join(filepath.Dir(p.queueDir), file) }

// writeFiles gives the producer its lanes and its periodic entries.
func (p *producer) writeFiles() error {
	if err := p.writeLanes(p.object); err != nil {
		return err
	}
	return p.writeFile(periodicFile, children.Periodic(p.object))
}

// writeFile replaces a file that the producer follows. A rename does that, so the producer never reads half of it.
func (p *producer) writeFile(file string, text []byte) error {
	path := p.path(file)
	err := os.MkdirAll(filepath.Dir(path), 0o700)
	if err == nil {
		err = os.WriteFile(path+".new", text, 0o600)
	}
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		return fmt.Errorf("write %s of Producer %s: %w", file, p.name, err)
	}
	return nil
}

// members returns the gossip addresses of the workers whose cluster a restarted producer joins.
func (p *producer) members() (addresses []string) {
	for _, pool := range p.machine.pools {
		if pool.producer == p {
			addresses = append(addresses, pool.members()...)
		}
	}
	return addresses
}

func producerPod(object *v1alpha1.Producer) *corev1.Pod {
	object = object.DeepCopy()
	object.Spec.Replicas = new(int32(1))
	object.Spec.Queue = v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}
	object.Spec.Security, object.Spec.Intake.TLS, object.Spec.Intake.Auth = v1alpha1.Security{}, nil, nil
	template := children.ProducerTemplate(object, children.StockImage{})
	for i := range template.Spec.Containers { // the intake listens only on loopback, and has no callers
		c := &template.Spec.Containers[i]
		c.Env = slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool {
			return e.Name == podenv.CallersFile || e.Name == podenv.LanesFile || e.Name == podenv.PeriodicFile
		})
	}
	template.Namespace, template.Name = object.Namespace, children.ProducerName(object.Name)
	return place(&corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec})
}

func (m *machine) assignProducerPorts() (err error) {
	free := []string{podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.ControlPort, podenv.HealthPort}
	if m.Port == 0 {
		free = append(free, podenv.IntakePort)
	} else {
		for i, p := range m.producers {
			if err := m.ports.reserve(m.Port + i); err != nil {
				return fmt.Errorf("the intake of Producer %s: %w: choose another --port, or 0 for any", p.name, err)
			}
		}
	}
	for i, p := range m.producers {
		if p.ports, err = m.ports.take(free...); err != nil {
			return err
		}
		if m.Port != 0 {
			p.ports[podenv.IntakePort] = m.Port + i
		}
		p.ports[podenv.AdminPort] = p.ports[podenv.IntakePort] // one port serves every route
	}
	return nil
}

// step returns an error if the producer ends before it has ever been ready. Later it is restarted.
func (p *producer) step(ctx context.Context, now time.Time) error {
	p.instance.step(now)
	switch {
	case p.started:
		p.retryAfterRestart(ctx)
		p.tellOfHeldLanes()
		if s := p.snapshot(); !p.advised && s != nil && s.Dead > 0 {
			p.advised = true
			p.machine.say("Producer %s has dead jobs. See why: kubectl workpull jobs %[1]s --by reason --url %s", p.name, p.url())
		}
	case p.phase == scaling.Failing:
		return fmt.Errorf("could not start Producer %s (%s): see its log above", p.name, p.lastExit)
	case p.phase == scaling.Ready:
		p.started = true
		p.machine.say("Producer %s is ready. Submit a job: %s", p.name, p.submitCommand())
		for _, line := range relayNotice(p.name, p.url(), p.sources) {
			p.machine.say("%s", line)
		}
		return p.connect(ctx)
	}
	return nil
}

// submitCommand returns a command that submits a job. That of the plug-in needs no --url, because it names no Producer.
func (p *producer) submitCommand() string {
	if len(p.machine.producers) == 1 {
		return "kubectl workpull submit -d '{}' --wait"
	}
	return "curl -d hello " + p.url() + "/v1/jobs"
}

// connect subscribes the scaling decisions and the table to the producer's state, until ctx ends.
func (p *producer) connect(ctx context.Context) error {
	port := p.ports[podenv.ControlPort]
	main := container(&p.pod.Spec, v1alpha1.ProducerContainer)
	main.Env = append(main.Env, corev1.EnvVar{Name: podenv.ControlPort, Value: strconv.Itoa(port)}) // for podstate.ControlPort
	p.machine.addPod(p.pod)

	client, err := control.Dial("passthrough:///"+address(port), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return fmt.Errorf("connect to Producer %s: %w", p.name, err)
	}
	p.control = client
	go func() {
		defer client.Close()
		client.Watch(ctx, func(v control.View) { p.view.Store(&v) })
	}()
	return nil
}

// snapshot returns the producer's state, or nil while it does not answer.
func (p *producer) snapshot() *control.Snapshot {
	if view := p.view.Load(); view != nil && !view.Stale(time.Now()) {
		return view.Snapshot
	}
	return nil
}

func (p *producer) url() string { return "http://" + address(p.ports[podenv.IntakePort]) }
