package site

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/relaystatus"
)

// SourceNoStatus is the state of a source for which no report of the operator is known.
const SourceNoStatus v1alpha1.SourceState = "NoStatus"

// SourceCount formats a count of a source's messages. It marks a lower bound with a plus, and returns unknown for nil.
func SourceCount(count *int64, format func(int) string, unknown string) string {
	switch {
	case count == nil:
		return unknown
	case *count >= relaystatus.MaxCount:
		return format(int(*count)) + "+"
	}
	return format(int(*count))
}

// UnreadSources gives each source the state NoStatus after its Producer could not be read, because the last state may be stale.
func UnreadSources(last []v1alpha1.SourceStatus, cause error) (all []v1alpha1.SourceStatus) {
	for i := range last {
		all = append(all, v1alpha1.SourceStatus{Name: last[i].Name, State: SourceNoStatus, Message: "the Producer cannot be read: " + cause.Error()})
	}
	return all
}

// sourcesOf returns the sources in a Producer's status, and then those that are only in its spec.
func sourcesOf(p *v1alpha1.Producer) []v1alpha1.SourceStatus {
	all := slices.Clone(p.Status.Sources)
	for i := range p.Spec.SourceList() {
		if name := p.Spec.SourceList()[i].Name; !slices.ContainsFunc(all, func(s v1alpha1.SourceStatus) bool { return s.Name == name }) {
			all = append(all, v1alpha1.SourceStatus{Name: name, State: SourceNoStatus, Message: whyNoStatus(p)})
		}
	}
	return all
}

func whyNoStatus(p *v1alpha1.Producer) string {
	switch ready := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReady); {
	case ready == nil || ready.ObservedGeneration < p.Generation:
		return unseenSpec
	case ready.Reason == v1alpha1.ReasonInvalidSpec:
		return ready.Message
	}
	return "the operator does not report this source; see the operator's log"
}
