package intake

import (
	"cmp"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

// WorkerPods remembers the pods of at least the last departedKept worker processes that have ended, and of at most
// twice as many.
const departedKept = 5000

// Links are the connections that worker processes hold to the producer.
type Links interface {
	// Pods maps the connected worker processes to the names of their pods.
	Pods() map[string]string
	// PodOf returns the name and the revision of a connected worker process's pod, or "".
	PodOf(process string) (pod, revision string)
	// FromWorker reports whether an IP address or a pod's name is that of a connected worker.
	FromWorker(address, pod string) bool
	// Restart asks a connected worker process to restart.
	Restart(process string, within time.Duration)
}

// WorkerPods knows the pod of each connected worker process, and of a bounded number of ended ones.
// The zero value has no workers.
type WorkerPods struct {
	mu    sync.Mutex
	links Links
	// departed and earlier map ended worker processes to their pods. When departed is full, it replaces
	// earlier, and a new departed begins.
	departed, earlier map[string]workerPod
}

type workerPod struct{ name, revision string }

// SetLinks sets the source of the connected workers. Nil means that no worker is connected.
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

// Restart is the function of workpull.WithReliableRestarts.
func (p *WorkerPods) Restart(identity string, within time.Duration) {
	if links, slot := p.currentLinks(), strings.LastIndexByte(identity, '/'); links != nil && slot > 0 {
		links.Restart(identity[:slot], within)
	}
}

// NoteDeparture remembers the pod of a process whose connection has ended, so that the failed attempts of jobs can
// still name the pod.
func (p *WorkerPods) NoteDeparture(process, pod, revision string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.departed == nil || len(p.departed) == departedKept {
		p.earlier, p.departed = p.departed, map[string]workerPod{}
	}
	p.departed[process] = workerPod{pod, revision}
}

// isFromWorker reports whether a request comes from a connected worker. The jobs of such a request are child jobs.
func (p *WorkerPods) isFromWorker(r *http.Request) bool {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	links := p.currentLinks()
	return links != nil && links.FromWorker(address, r.Header.Get(joboption.WorkerPodHeader))
}

// PodOf returns the name and the revision of a worker's pod, even after the worker has ended, or "" for an unknown worker.
func (p *WorkerPods) PodOf(identity string) (pod, revision string) {
	if identity == "" {
		return "", ""
	}
	process := processOf(identity)
	if links := p.currentLinks(); links != nil {
		pod, revision = links.PodOf(process)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	found := cmp.Or(workerPod{pod, revision}, p.departed[process], p.earlier[process])
	return found.name, found.revision
}

// PoolOf returns the name of a connected worker's pool, or "". The pod's name tells it, so it is known for every
// program that a pool may run.
func (p *WorkerPods) PoolOf(identity string) string {
	if links := p.currentLinks(); links != nil {
		pod, _ := links.PodOf(processOf(identity))
		return podenv.PoolOf(pod)
	}
	return ""
}

// addPodNames adds the names of pods to a job and to its failures, unless its record has them.
func (p *WorkerPods) addPodNames(j *job.Info) {
	if j.Pod == "" {
		j.Pod, _ = p.PodOf(j.Worker)
	}
	j.Failures = slices.Clone(j.Failures) // other requests may share the slice
	for n := range j.Failures {
		f := &j.Failures[n]
		if f.Pod == "" {
			f.Pod, _ = p.PodOf(f.Worker)
		}
		if j.State == job.Delayed || j.State == job.Dead {
			j.Pod = f.Pod
		}
	}
}

// podOf finds the pod of a worker's slot.
func podOf(identity string, pods map[string]string) string { return pods[processOf(identity)] }

// processOf returns the process of a worker's slot. The slot's identity is that of its process, a slash and a number.
func processOf(identity string) string {
	if slash := strings.LastIndexByte(identity, '/'); slash >= 0 {
		return identity[:slash]
	}
	return identity
}
