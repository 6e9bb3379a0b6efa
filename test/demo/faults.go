package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/producer"
)

// fault is what was done to a busy worker, and what became of its job.
type fault struct {
	what    string
	label   string // in the plots
	do      func(context.Context, *corev1.Pod) error
	pod     string
	process string // begins the identities of its endpoints
	job     string
	at      time.Time
	resumed time.Duration // until the job ran elsewhere or was done
	how     string
}

// recoverTimeout is how long a killed worker's job may take to run again. The
// summary tells how long it took.
const recoverTimeout = 2 * time.Minute

// slowJob is how long the job of a fault takes. Other jobs end before a signal
// reaches their worker. It must be less than the pool's drain timeout.
const slowJob = 5 * time.Second

// planFaults makes two jobs slow, and returns a fault for the worker of each.
func (w *world) planFaults(jobs []job) []*fault {
	first, second := &jobs[len(jobs)/8], &jobs[len(jobs)*3/8]
	first.minDuration, second.minDuration = slowJob, slowJob
	kill := &fault{what: "SIGKILL to the process of", label: "worker killed", do: w.killProcess, job: first.id}
	if !w.isOwn() {
		kill.what, kill.do = "deletion without grace period of pod", w.forceDeleteWorker
	}
	return []*fault{kill, {what: "deletion of pod", label: "pod deleted", do: w.deleteWorker, job: second.id}}
}

// inject applies a fault to the worker that runs its job, and follows the job.
func (w *world) inject(ctx context.Context, f *fault) error {
	worker, pod, err := w.findWorker(ctx, f.job)
	if err != nil {
		return err
	}
	if err := f.do(ctx, pod); err != nil {
		return err
	}
	f.pod, f.process, f.at = pod.Name, processOf(worker.Identity), time.Now()
	w.out.say("%s %s, which runs %s", f.what, f.pod, f.job)
	if err := w.follow(ctx, f); err != nil {
		return err
	}
	w.out.say("job %s %s %.2f s later", f.job, f.how, f.resumed.Seconds())
	return nil
}

// killProcess sends SIGKILL to a worker. It needs access to the pod's node.
func (w *world) killProcess(ctx context.Context, pod *corev1.Pod) error {
	id, err := containerID(pod)
	if err != nil {
		return err
	}
	command := w.ask(ctx, "node", "exec", pod.Spec.NodeName, "ctr", "--namespace", "k8s.io", "task", "kill", "--signal", "SIGKILL", id)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("kill the process of %s: %w: %s", pod.Name, err, strings.TrimSpace(string(output)))
	}
	return nil
}

// forceDeleteWorker replaces killProcess on an existing cluster. It ends in the
// same signal.
func (w *world) forceDeleteWorker(ctx context.Context, pod *corev1.Pod) error {
	return w.deletePod(ctx, pod.Name, metav1.DeleteOptions{GracePeriodSeconds: ptr.To[int64](0)})
}

func (w *world) deleteWorker(ctx context.Context, pod *corev1.Pod) error {
	return w.deletePod(ctx, pod.Name, metav1.DeleteOptions{})
}

func (w *world) deletePod(ctx context.Context, name string, options metav1.DeleteOptions) error {
	if err := w.core.CoreV1().Pods(demoNamespace).Delete(ctx, name, options); err != nil {
		return fmt.Errorf("delete pod %s: %w", name, err)
	}
	return nil
}

// findWorker waits until a job runs, and returns its worker. It fails if the
// job is done first.
func (w *world) findWorker(ctx context.Context, id string) (worker producer.WorkerStatus, pod *corev1.Pod, err error) {
	missed := false
	err = w.await(ctx, "the worker of job "+id, func(ctx context.Context) (string, error) {
		state, err := w.state(ctx, id)
		if missed = state.State == producer.Done; missed || err != nil {
			return "", err
		}
		if state.Pod == "" {
			return "no worker has the job", nil
		}
		o, err := w.observe(ctx)
		if worker, pod = o.workerOf(id); pod == nil {
			return "no running pod has started the job", err
		}
		return "", nil
	})
	if missed {
		err = fmt.Errorf("job %s was done before its worker could be killed", id)
	}
	return worker, pod, err
}

// workerOf returns the worker that runs a job, or a nil pod. It skips pending
// pods: a new worker takes jobs before the kubelet reports its container.
func (o *observation) workerOf(id string) (producer.WorkerStatus, *corev1.Pod) {
	for _, worker := range o.producer.Workers {
		for i := range o.pods {
			pod := &o.pods[i]
			if worker.Running == id && pod.Status.Phase == corev1.PodRunning && strings.HasPrefix(worker.Identity, string(pod.UID)+"/") {
				return worker, pod
			}
		}
	}
	return producer.WorkerStatus{}, nil
}

// processOf is an endpoint's identity without its own number.
func processOf(identity string) string { return identity[:strings.LastIndexByte(identity, '/')+1] }

// containerID is the id of the worker's container, as containerd has it.
func containerID(pod *corev1.Pod) (string, error) {
	for _, s := range pod.Status.ContainerStatuses {
		if id, ok := strings.CutPrefix(s.ContainerID, "containerd://"); ok && s.Name == podenv.WorkerContainer {
			return id, nil
		}
	}
	return "", fmt.Errorf("pod %s has no container %q of containerd that runs", pod.Name, podenv.WorkerContainer)
}

// follow waits until the job of a fault runs elsewhere or is done.
func (w *world) follow(ctx context.Context, f *fault) error {
	ctx, cancel := context.WithTimeoutCause(ctx, recoverTimeout, errors.New("it took too long"))
	defer cancel()
	for {
		state, err := w.state(ctx, f.job)
		switch {
		case err != nil:
		case state.State == producer.Done:
			f.resumed, f.how = time.Since(f.at), "was done"
			return nil
		case state.State == producer.Running && state.Pod != "" && !strings.HasPrefix(state.Worker, f.process):
			f.resumed, f.how = time.Since(f.at), "ran in "+state.Pod
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("follow job %s of %s: %w", f.job, f.pod, errors.Join(context.Cause(ctx), err))
		case <-time.After(20 * time.Millisecond):
		}
	}
}
