//go:build e2e

package e2e

import (
	"fmt"
	"testing"
)

// poisonableWorker fails every job after the poison, with the exception that fills its blank.
const poisonableWorker = `
import workpull
poisoned = False
def handle(job):
    global poisoned
    if poisoned := poisoned or job.id == "poison":
        raise %s("device-side assert")
workpull.serve(handle)
`

func TestLonePoisonedPodIsReplaced(t *testing.T) {
	shareOperator(t)
	for name, exception := range map[string]string{"says": "workpull.Broken", "silent": "RuntimeError"} {
		t.Run(name, func(t *testing.T) {
			w := newRestrictedWorld(t, "poison-"+name)
			in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, python(fmt.Sprintf(poisonableWorker, exception))))
			in.submit("first", text(""))
			in.awaitDone("first")
			in.submit("poison", text(""))
			var good []string
			for n := range 30 {
				good = append(good, fmt.Sprint("good-", n))
				in.submit(good[n], text(""))
			}
			in.awaitDone(good...)
		})
	}
}
