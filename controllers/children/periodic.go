package children

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/recurrence"
)

// PeriodicEntry follows a Producer's name in the entry of KeysSecret with its periodic entries. They are not in the pod
// template, so that a change replaces no pod.
const PeriodicEntry = ".periodic"

const periodicFile = "periodic.json"

// namedEntries bounds the entries that one message names.
const namedEntries = 10

// Periodic returns the file from which a Producer's pods read spec.periodic.
func Periodic(p *v1alpha1.Producer) []byte {
	text, _ := json.Marshal(append([]v1alpha1.PeriodicEntry{}, p.Spec.PeriodicList()...)) // each value was decoded from JSON
	return text
}

// PeriodicLaneFault names the periodic entries whose lanes the Producer lacks, or returns "".
func PeriodicLaneFault(p *v1alpha1.Producer) string {
	known := LaneNames(p)
	var wrong []string
	for _, e := range p.Spec.PeriodicList() {
		if e.Lane != "" && !slices.Contains(known, e.Lane) && !hasAlias(p, e.Lane) {
			wrong = append(wrong, fmt.Sprintf("periodic entry %s: the lane %.64q does not exist, so its runs wait", e.Name, e.Lane))
		}
	}
	if len(wrong) == 0 {
		return ""
	}
	return strings.Join(wrong[:min(len(wrong), namedEntries)], "; ") + "; the Producer's lanes are " + strings.Join(known, ", ")
}

// PeriodicWarnings names the periodic entries that are probably due at other times than their author meant.
func PeriodicWarnings(p *v1alpha1.Producer) (warnings []string) {
	for _, e := range p.Spec.PeriodicList() {
		if c, err := recurrence.ParseCron(ptr.Deref(e.Cron, "")); err == nil && c.Warning != "" {
			warnings = append(warnings, fmt.Sprintf("periodic entry %s: cron %s", e.Name, c.Warning))
		}
	}
	return warnings[:min(len(warnings), namedEntries)]
}

// ScheduleWarnings does the same for the schedules of a pool. It includes a step that its field cannot hold: the CRD
// refuses that, but a schedule that is stored already keeps its times.
func ScheduleWarnings(pool *v1alpha1.WorkerPool) (warnings []string) {
	if pool.Spec.Autoscaling == nil {
		return nil
	}
	for _, s := range pool.Spec.Autoscaling.Schedules {
		for _, expression := range []string{s.Start, s.End} {
			c, _ := recurrence.ParseCron(expression) // the status reports an error
			if c.Fault != nil {
				c.Warning = c.Fault.Error()
			}
			if c.Warning != "" {
				warnings = append(warnings, fmt.Sprintf("schedule %s: %s", s.Name, c.Warning))
			}
		}
	}
	return warnings
}
