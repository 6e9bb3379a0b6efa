//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/job"
)

func periodic(entries ...v1alpha1.PeriodicEntry) func(*v1alpha1.Producer) {
	return func(p *v1alpha1.Producer) { p.Spec.Periodic = &entries }
}

func every(interval time.Duration, name string) v1alpha1.PeriodicEntry {
	return v1alpha1.PeriodicEntry{Name: name, Every: &metav1.Duration{Duration: interval}, JSON: &runtime.RawExtension{Raw: []byte(`{}`)}}
}

// awaitRunsAfter waits until two runs of an entry have ended that were due after a time. It returns the due times of all
// its runs that have ended.
func (w *world) awaitRunsAfter(name string, after time.Time) (due []time.Time) {
	w.Helper()
	w.eventually("two more runs of "+name, func() error {
		due = nil
		for id := range w.of("end") {
			if text, ok := strings.CutPrefix(id, name+"@"); ok {
				at, err := time.Parse(time.RFC3339, text)
				w.must(err, "read the due time of "+id)
				due = append(due, at)
			}
		}
		if slices.SortFunc(due, time.Time.Compare); len(due) < 2 || !due[len(due)-2].After(after) {
			return fmt.Errorf("those of %v have ended", due)
		}
		return nil
	})
	return due
}

func TestPeriodicEntriesWakeAPoolAndOutlastTheProducer(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "periodic")
	w.create(w.producer("jobs", onVolume(w.volume())), w.pool("workers", "jobs", 0, autoscaled(2, 600)))
	w.awaitProducer("jobs")
	w.awaitSize("workers", 0)
	in, first := w.intake("jobs"), w.producerPod("jobs").UID

	update(w, "jobs", &v1alpha1.Producer{}, periodic(every(time.Minute, "digest")))
	var digest job.Periodic
	w.eventually("the entry digest", func() error { return in.ask("/v1/periodic/digest", &digest) })
	w.awaitDecision("workers", "ScheduledJob", "due soon")
	run := w.awaitRun(job.RunID("digest", digest.Next), 1)
	require.True(t, w.pod(run.Pod).CreationTimestamp.Time.Before(digest.Next), "the worker is older than its job")
	t.Logf("the run started %v after its due time", time.Unix(0, run.Time).Sub(digest.Next))

	const interval = 7 * time.Second
	mistake := v1alpha1.PeriodicEntry{Name: "report", Cron: new("0 2 * * *"), TimeZone: new("Europe/Berlim")}
	update(w, "jobs", &v1alpha1.Producer{}, periodic(mistake, every(interval, "sync")))
	w.awaitNote(v1alpha1.ReasonInvalidPeriodicEntry, `periodic entry report: timeZone "Europe/Berlim"`)
	w.awaitRunsAfter("sync", time.Time{})
	mistake.TimeZone = new("Europe/Berlin")
	update(w, "jobs", &v1alpha1.Producer{}, periodic(mistake, every(interval, "sync")))
	w.eventually("a Ready Producer", func() error {
		var p v1alpha1.Producer
		w.must(w.get("jobs", &p), "read the Producer")
		return wantCondition(p.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, p.Generation)
	})
	var page job.PeriodicPage
	w.must(in.ask("/v1/periodic", &page), "list the entries")
	require.Len(t, page.Entries, 2)
	require.Equal(t, []string{"report", "sync"}, []string{page.Entries[0].Name, page.Entries[1].Name}, "a Ready Producer has its entries")
	require.Equal(t, first, w.producerPod("jobs").UID, "no change of the entries replaces the producer")

	w.kubectl("delete", "pod", w.producerPod("jobs").Name)
	due := w.awaitRunsAfter("sync", time.Now())
	for _, at := range due {
		require.Zero(t, at.Sub(due[0])%interval, "the due times %v keep their interval", due)
		w.ranOnce(job.RunID("sync", at))
	}
}
