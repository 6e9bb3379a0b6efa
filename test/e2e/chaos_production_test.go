//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/test/e2e/internal/chaos"
)

// longestRound bounds a round of faults, for the number of jobs that are planned.
const longestRound = time.Hour

// runProduction applies the manual's production example, and causes one fault at a time while caller.py submits jobs.
// It ends with the first round that ends after the duration.
func (w *world) runProduction(t *testing.T, outcome *chaos.Outcome) {
	database := w.replicatedDatabase()
	in := w.applyProduction()
	jobs := w.planLoad(outcome.Seed, *chaosDuration+longestRound)
	start := time.Now()
	in.awaitRecovery()
	var targets sync.Map
	for steps := range chaos.Rounds(outcome.Seed, outcome.Kinds) {
		for _, step := range steps {
			t.Run(fmt.Sprintf("%d-%s", len(outcome.Faults)+1, step.Kind), func(t *testing.T) {
				j := &injection{intake: in.within(t), step: step, end: time.Now(), targets: &targets, database: database}
				t.Cleanup(func() { outcome.Faults = append(outcome.Faults, j.fault) })
				faults[step.Kind].inject(j)
			})
			in.awaitRecovery()
			in.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "the producer is accepting jobs") // and not on one node
		}
		if time.Since(start) >= *chaosDuration {
			break
		}
	}
	outcome.Faults = slices.DeleteFunc(outcome.Faults, func(f chaos.Fault) bool { return f.From.IsZero() })
	w.tellCaller("stop", nil)
	outcome.Duration = time.Since(start)
	w.eventually("no unfinished job", func() error {
		status, err := in.briefStatus()
		if err == nil && status.Waiting+status.InFlight+status.Delayed > 0 {
			err = fmt.Errorf("%d wait, %d run and %d are delayed", status.Waiting, status.InFlight, status.Delayed)
		}
		return err
	})
	w.eventually("the results of all jobs", func() error {
		text, err := os.ReadFile(filepath.Join(w.records, "states.json"))
		return errors.Join(err, json.Unmarshal(text, &outcome.States))
	})
	outcome.Calls = w.calls()
	for n, call := range outcome.Calls {
		if call.Error == "" {
			outcome.Accepted = append(outcome.Accepted, jobs[n])
		}
	}
}

// applyProduction creates the objects of examples/production with the suite's images, and returns the way to the intake.
func (w *world) applyProduction() intake {
	w.Helper()
	text, err := os.ReadFile(filepath.Join(env.root, "examples/production/workpull.yaml"))
	w.must(err, "read the example")
	w.must(os.CopyFS(filepath.Join(w.records, "workpull"), os.DirFS(filepath.Join(env.root, "client/python/workpull"))), "copy the client")
	caller, err := os.ReadFile("caller.py")
	w.must(err, "read the caller")
	w.tellCaller("caller.py", caller)

	decoder := serializer.NewCodecFactory(env.api.Scheme(), serializer.EnableStrict).UniversalDeserializer()
	for document := range strings.SplitSeq(strings.ReplaceAll(string(text), "shop", w.ns), "---\n") {
		object, _, err := decoder.Decode([]byte(document), nil, nil)
		w.must(err, "decode the example")
		w.adapt(object.(client.Object))
		w.must(client.IgnoreAlreadyExists(env.api.Create(w.ctx, object.(client.Object))), "apply the example")
	}
	w.Cleanup(func() { w.kubectl("delete", "deployment/web", "priorityclass/workpull-producer") })
	w.create(&corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: "web", Namespace: w.ns},
		Spec: corev1.ServiceSpec{
			Selector: map[string]string{"app": "web"}, Ports: []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromInt32(8000)}},
		},
	})
	w.awaitSize("workers", 3)
	return w.intake("web")
}

// adapt changes what the example leaves to its user, and the times that would make a run too long or its check impossible.
func (w *world) adapt(object client.Object) {
	recording := func(pod *corev1.PodSpec, image string) *corev1.Container {
		suite := w.pool("", "", 0).Spec.Template.Spec
		c := &pod.Containers[0]
		c.Image, c.Env = env.image(image), append(c.Env, suite.Containers[0].Env...)
		c.VolumeMounts, pod.Volumes = append(c.VolumeMounts, suite.Containers[0].VolumeMounts...), append(pod.Volumes, suite.Volumes...)
		return c
	}
	switch o := object.(type) {
	case *v1alpha1.Producer:
		o.Spec.Delivery.Results = &v1alpha1.Results{Retention: &metav1.Duration{Duration: 168 * time.Hour}}
		o.Spec.Delivery.Backoff.Max.Duration = chaosBackoff
	case *v1alpha1.WorkerPool:
		recording(&o.Spec.Template.Spec, "e2e-worker")
		o.Spec.Drain.Timeout.Duration = drain
		onNodes("node2", "node3")(o)
	case *appsv1.Deployment:
		recording(&o.Spec.Template.Spec, "e2e-python").Command = []string{"python3", "/records/caller.py"}
		o.Spec.Template.Spec.NodeSelector = map[string]string{hostname: safeNode}
	}
}

// planLoad gives the caller the jobs for that long, which starts its load.
func (w *world) planLoad(seed uint64, duration time.Duration) (all []chaos.Job) {
	var plan []byte
	second := 0.0
	for jobs := range chaos.Load(seed) {
		for i, job := range jobs {
			plan = fmt.Appendf(plan, `{"id":%q,"number":%d,"at":%.3f,"sleep":%q,"bytes":%d}`+"\n",
				job.ID, len(all)+i, second+float64(i)/float64(len(jobs)), job.Length, job.Bytes)
		}
		all = append(all, jobs...)
		if second++; second > duration.Seconds() {
			break
		}
	}
	w.tellCaller("plan.jsonl", plan)
	return all
}

// tellCaller writes a file of caller.py in one step.
func (w *world) tellCaller(name string, text []byte) {
	w.Helper()
	path := filepath.Join(w.records, name)
	w.must(errors.Join(os.WriteFile(path+".new", text, 0o644), os.Rename(path+".new", path)), "write "+name)
}

// calls returns the submissions that have returned, in the order of the plan.
func (w *world) calls() (calls []chaos.Call) {
	w.Helper()
	text, _ := os.ReadFile(filepath.Join(w.records, "calls.jsonl")) // the caller may not have begun
	for line := range bytes.Lines(text[:bytes.LastIndexByte(text, '\n')+1]) {
		var call struct {
			Job, Error string
			From, To   int64
		}
		w.must(json.Unmarshal(line, &call), "read the caller's records")
		calls = append(calls, chaos.Call{Job: call.Job, From: time.Unix(0, call.From), To: time.Unix(0, call.To), Error: call.Error})
	}
	return calls
}

// awaitSubmission waits until a job is accepted whose submission begins from now on. It needs no API server.
func (w *world) awaitSubmission() {
	w.Helper()
	now := time.Now()
	w.eventually("a job accepted", func() error {
		<-time.After(500 * time.Millisecond)
		if calls := w.calls(); len(calls) == 0 || calls[len(calls)-1].From.Before(now) || calls[len(calls)-1].Error != "" {
			return errors.New("the caller has recorded none")
		}
		return nil
	})
}

// awaitRecovery waits until both producer pods and the operator are ready, and the client submits.
func (i intake) awaitRecovery() {
	i.Helper()
	awaitOperator(i)
	i.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
	i.awaitSubmission()
}
