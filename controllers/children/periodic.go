package children

import (
	"encoding/json"

	"github.com/workpull/operator/api/v1alpha1"
)

// PeriodicEntry follows a Producer's name in the entry of KeysSecret with its periodic entries. They are not in the pod
// template, so that a change replaces no pod.
const PeriodicEntry = ".periodic"

const periodicFile = "periodic.json"

// Periodic returns the file from which a Producer's pods read spec.periodic.
func Periodic(p *v1alpha1.Producer) []byte {
	text, _ := json.Marshal(append([]v1alpha1.PeriodicEntry{}, p.Spec.PeriodicList()...)) // each value was decoded from JSON
	return text
}
