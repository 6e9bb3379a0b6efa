package node

import (
	"slices"
	"time"

	"github.com/workpull/operator/internal/podenv"
)

// Pod has the fields of a pod's JSON that are read. It needs no tags, because encoding/json ignores case.
type Pod struct {
	Metadata struct {
		Labels            map[string]string
		DeletionTimestamp *time.Time
	}
	Spec   struct{ Containers []container }
	Status PodStatus
}

type container struct {
	Command, Args []string
	Env           []struct{ Name, Value string }
	Ports         []struct {
		Name          string
		ContainerPort int
	}
}

// PodStatus is the status of a [Pod].
type PodStatus struct {
	Phase, PodIP      string
	PodIPs            []struct{ IP string }
	Conditions        []podCondition
	ContainerStatuses []containerStatus
}

type podCondition struct {
	Type               string
	LastTransitionTime time.Time
}

type containerStatus struct {
	Name           string
	Ready, Started bool
	State          struct {
		Running *struct{ StartedAt time.Time }
	}
}

// Address returns the address that the program in a pod has chosen, and "" if the pod has no IPv4 address.
func (s *PodStatus) Address() string {
	all := []string{s.PodIP}
	for _, ip := range s.PodIPs {
		all = append(all, ip.IP)
	}
	if found := IPv4(all...); len(found) > 0 {
		return found[0]
	}
	return ""
}

// worker returns the status of the container that connects to the producer: the agent if there is one, and else the worker.
func (s *PodStatus) worker() containerStatus {
	all := s.ContainerStatuses
	for _, name := range []string{podenv.AgentContainer, podenv.WorkerContainer} {
		if i := slices.IndexFunc(all, func(c containerStatus) bool { return c.Name == name }); i >= 0 {
			return all[i]
		}
	}
	return containerStatus{}
}

// WorkerStarted reports whether the worker runs and has passed its startup probe.
func (s *PodStatus) WorkerStarted() bool { return s.worker().Started }

// workerWasReady reports whether a running worker is ready, or the readiness of its pod has changed since its start.
func (s *PodStatus) workerWasReady() bool {
	worker := s.worker()
	running := worker.State.Running
	return running != nil && (worker.Ready || slices.ContainsFunc(s.Conditions, func(c podCondition) bool {
		return c.Type == "ContainersReady" && c.LastTransitionTime.After(running.StartedAt)
	}))
}
