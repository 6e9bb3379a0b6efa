package children

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/api/v1alpha1"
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
