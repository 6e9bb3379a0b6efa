package intake

import (
	"cmp"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// departedKept is the least number of ended worker processes whose pods' names are remembered.
const departedKept = 5000

// Links are the connections that worker processes hold to the producer.
type Links interface {
	// Pods maps the connected worker processes to the names of their pods.
	Pods() map[string]string
	// FromWorker reports whether an IP address or a pod's name is that of a connected worker.
	FromWorker(address, pod string) bool
}

// WorkerPods knows the pod of each connected worker process, and of a bounded number of ended ones.
// The zero value has no workers.
type WorkerPods struct {
	mu    sync.Mutex
	links Links
	// departed maps ended worker processes to the names of their pods. When it is full, it replaces earlier.
	departed, earlier map[string]string
}

// SetLinks says where workers hold their connections. Nil means nowhere.
func (p *WorkerPods) SetLinks(links Links) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.links = links
}

func (p *WorkerPods) currentLinks() Links {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.links
}

// Connected maps the connected worker processes to the names of their pods.
func (p *WorkerPods) Connected() map[string]string {
	if links := p.currentLinks(); links != nil {
		return links.Pods()
	}
	return nil
}

// NoteDeparture remembers the pod of a process whose connection has ended. Jobs that it failed still name the pod.
func (p *WorkerPods) NoteDeparture(process, pod string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.departed == nil || len(p.departed) == departedKept {
		p.earlier, p.departed = p.departed, map[string]string{}
	}
	p.departed[process] = pod
}

// sent reports whether a request comes from one of the workers, so that its jobs are children.
func (p *WorkerPods) sent(r *http.Request) bool {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	links := p.currentLinks()
	return links != nil && links.FromWorker(address, r.Header.Get(joboption.WorkerPodHeader))
}

// namer returns a function that names a worker's pod, also after its end, or returns "".
func (p *WorkerPods) namer() func(identity string) string {
	connected := sync.OnceValue(p.Connected) // it copies a map
	return func(identity string) string {
		if identity == "" {
			return ""
		}
		pod := podOf(identity, connected())
		p.mu.Lock()
		defer p.mu.Unlock()
		return cmp.Or(pod, podOf(identity, p.departed), podOf(identity, p.earlier))
	}
}

// name adds the names of pods to one job.
func (p *WorkerPods) name(j *job.Info) { namePods(j, p.namer()) }

// namePods adds the names of pods to a job, with a function of namer.
func namePods(j *job.Info, podOf func(identity string) string) {
	j.Pod, j.Failures = podOf(j.Worker), slices.Clone(j.Failures) // other requests may share them
	for n := range j.Failures {
		f := &j.Failures[n]
		if f.Pod = podOf(f.Worker); j.State == job.Delayed || j.State == job.Dead {
			j.Pod = f.Pod
		}
	}
}

// podOf finds the pod of a worker's slot. The slot's identity is that of its process, a slash and a number.
func podOf(identity string, pods map[string]string) string {
	process := identity
	if slash := strings.LastIndexByte(identity, '/'); slash >= 0 {
		process = identity[:slash]
	}
	return pods[process]
}
