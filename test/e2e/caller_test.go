//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/test/e2e/internal/chaos"
)

var webLabels = map[string]string{"app": "web"}

// runCaller makes caller.py the program of a pod, and creates the Service web for its port.
func (w *world) runCaller(pod *corev1.PodSpec) {
	w.Helper()
	w.must(os.CopyFS(filepath.Join(w.records, "workpull"), os.DirFS(filepath.Join(env.root, "client/python/workpull"))), "copy the client")
	caller, err := os.ReadFile(filepath.Join(env.root, "test/e2e/caller.py"))
	w.must(err, "read the caller")
	w.tellCaller("caller.py", caller)
	w.mountRecords(pod, "e2e-python")
	pod.Containers[0].Command, pod.NodeSelector = []string{"python3", "/records/caller.py"}, map[string]string{hostname: safeNode}
	w.create(&corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: "web", Namespace: w.ns},
		Spec:       corev1.ServiceSpec{Selector: webLabels, Ports: []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromInt32(8000)}}},
	})
}

// startCaller runs caller.py without a token, and returns the way through it to the Producer jobs. It needs no DNS.
func (w *world) startCaller() intake {
	w.Helper()
	service := &corev1.Service{}
	w.must(w.get("jobs", service), "read the intake's Service")
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "web", Labels: webLabels}, Spec: corev1.PodSpec{
		Containers: []corev1.Container{{Name: "web", Env: []corev1.EnvVar{{Name: "JOBS_URL", Value: "http://" + service.Spec.ClusterIP}}}},
	}}
	w.runCaller(&pod.Spec)
	w.createPod(pod)
	in := w.intake("web")
	in.now()
	return in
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
