package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/demo/timeline"
)

// observation is the state of the example in the cluster.
type observation struct {
	producer producer.Status
	pool     v1alpha1.WorkerPoolStatus
	pods     []corev1.Pod
}

func (w *world) observe(ctx context.Context) (observation, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var pool v1alpha1.WorkerPool
	if err := w.objects.Get(ctx, client.ObjectKey{Namespace: demoNamespace, Name: poolName}, &pool); err != nil {
		return observation{}, fmt.Errorf("read the pool: %w", err)
	}
	var pods corev1.PodList
	if err := w.objects.List(ctx, &pods, client.InNamespace(demoNamespace), client.MatchingLabels{v1alpha1.LabelPool: poolName}); err != nil {
		return observation{}, fmt.Errorf("list the worker pods: %w", err)
	}
	status, err := w.status(ctx)
	return observation{producer: status, pool: pool.Status, pods: pods.Items}, err
}

// sample counts busy and idle workers at the producer, because the counts in
// the pool's status lag by seconds and would hide a kill.
func (o *observation) sample() timeline.Sample {
	p := &o.producer
	s := timeline.Sample{
		Waiting: p.Waiting + p.Delayed + p.InFlight - p.Running, Running: p.Running, Confirmed: int(p.Confirmed),
		Desired: int(o.pool.DesiredReplicas), Existing: len(o.pods),
	}
	if d := o.pool.LastDecision; d != nil {
		s.LimitedBy, s.Decision = d.LimitedBy, d.Message
	}
	jobsByPod := map[string]int{}
	for _, worker := range p.Workers {
		jobsByPod[cmp.Or(worker.Pod, processOf(worker.Identity))] += worker.InFlight
	}
	for _, jobs := range jobsByPod {
		if jobs > 0 {
			s.Busy++
		} else {
			s.Idle++
		}
	}
	return s
}

// podRows returns a line for each pod, with its running jobs.
func (o *observation) podRows() []string {
	running := map[string][]string{}
	for _, worker := range o.producer.Workers {
		if worker.Running != "" {
			running[worker.Pod] = append(running[worker.Pod], fmt.Sprintf("%s (attempt %d)", worker.Running, worker.Attempt))
		}
	}
	var rows []string
	for i := range o.pods {
		pod := &o.pods[i]
		doing := cmp.Or(strings.Join(running[pod.Name], ", "), "-")
		rows = append(rows, fmt.Sprintf("%-16s %-12s %-8s %s", pod.Name, condition(pod), pod.Spec.NodeName, doing))
	}
	slices.Sort(rows)
	return rows
}

func condition(pod *corev1.Pod) string {
	if pod.DeletionTimestamp != nil {
		return "terminating"
	}
	if podstate.Ready(pod) {
		return "ready"
	}
	return strings.ToLower(string(pod.Status.Phase))
}
