package metrics

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/relaystatus"
)

// source is what a reconcile found out about one source of a Producer.
type source struct {
	v1alpha1.SourceStatus
	report *relaystatus.Report // nil while the relay does not report
}

// RecordSources records the sources of a Producer. relayed has, by source, the count of each relay that reports.
func (c *Collector) RecordSources(key types.NamespacedName, statuses []v1alpha1.SourceStatus, relayed map[string]int64) {
	reports := map[string]*relaystatus.Report{}
	for name, count := range relayed {
		reports[name] = &relaystatus.Report{Relayed: count}
	}
	c.RecordRelays(key, statuses, reports)
}

// RecordRelays is RecordSources with the whole report of each relay. The reports must not change afterwards.
func (c *Collector) RecordRelays(key types.NamespacedName, statuses []v1alpha1.SourceStatus, reports map[string]*relaystatus.Report) {
	if c == nil {
		return
	}
	all := make([]source, len(statuses))
	for i := range statuses {
		statuses[i].DeepCopyInto(&all[i].SourceStatus)
		all[i].report = reports[statuses[i].Name]
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.sources[key] = all; len(all) == 0 {
		delete(c.sources, key)
	}
}

func (s series) source(source *source) {
	s = s.with("source", source.Name)
	for _, state := range []v1alpha1.SourceState{
		v1alpha1.SourceStarting, v1alpha1.SourceWorking, v1alpha1.SourceProducerFull, v1alpha1.SourceFailing, v1alpha1.SourceUnknown,
	} {
		s.with("state", string(state)).flag("workpull_source_state", source.State == state,
			"1 for the state that the source has, and 0 for the others: Starting, Working, ProducerFull, Failing and Unknown.")
	}
	optional(s, "workpull_source_messages_waiting", source.Waiting, "Messages in the source that have not become jobs yet. The count stops at 100,000.")
	optional(s, "workpull_source_messages_set_aside", source.SetAside,
		"Messages that were refused, and are kept for you to correct or delete. The count stops at 100,000.")
	r := source.report
	if r == nil {
		return
	}
	s.counter("workpull_source_messages_relayed_total", int(r.Relayed), "Messages that the producer has accepted from the source since its relay started, as new jobs or as repetitions.")
	if r.Totals != nil {
		for outcome, count := range map[string]int64{"created": r.Created, "repeated": r.Repeated, "refused": r.Refused} {
			s.with("outcome", outcome).counter("workpull_source_messages_total", int(count),
				"Messages since the relay started, by outcome: created a job, repeated an earlier job, or refused and set aside.")
		}
	}
}
