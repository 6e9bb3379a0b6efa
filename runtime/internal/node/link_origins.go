package node

import "strings"

// origin is one of the ways by which a worker's requests are known.
type origin struct {
	address, pod string
	sameMachine  bool
}

// origins counts the open links by origin.
type origins map[origin]int

// count adds a worker's link if n is 1, and removes it if n is -1.
func (o origins) count(worker Hello, n int) {
	if worker.Process == "" {
		return
	}
	keys := []origin{{address: worker.Host}, {pod: worker.Pod}}
	if strings.HasPrefix(worker.Host, "127.") {
		keys = []origin{{sameMachine: true}}
	}
	for _, key := range keys {
		if o[key] += n; o[key] == 0 {
			delete(o, key)
		}
	}
}

// FromWorker reports whether a request comes from the pod of a worker whose link is open. The pod is known by
// the request's IP address, or by the name that the request gives, which may be empty. Workers on a loopback address share
// that address with all programs of the machine, so any name counts for them, and the address does not.
func (l *LinkServer) FromWorker(address, pod string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return address != "" && l.origins[origin{address: address}] > 0 ||
		pod != "" && l.origins[origin{pod: pod}]+l.origins[origin{sameMachine: true}] > 0
}

// podsOfProcesses has the pod of each worker process with an open link. A process has two while it connects again.
type podsOfProcesses map[string]podLinks

type podLinks struct {
	pod, revision string
	links         int
}

// count adds a worker's link if n is 1, and removes it if n is -1.
func (p podsOfProcesses) count(worker Hello, n int) {
	if p[worker.Process] = (podLinks{worker.Pod, worker.Revision, p[worker.Process].links + n}); p[worker.Process].links <= 0 {
		delete(p, worker.Process)
	}
}

// PodOf returns the name and the revision of the pod of a process whose link is open, or "".
func (l *LinkServer) PodOf(process string) (pod, revision string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.pods[process].pod, l.pods[process].revision
}
