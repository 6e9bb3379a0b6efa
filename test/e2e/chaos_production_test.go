//go:build e2e

package e2e

import (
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
	in.letJobsEnd()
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
	w.apply(strings.ReplaceAll(string(text), "shop", w.ns), func(object client.Object) {
		w.adaptToChaos(object)
		if web, ok := object.(*appsv1.Deployment); ok {
			w.runCaller(&web.Spec.Template.Spec)
		}
	})
	w.Cleanup(func() { w.kubectl("delete", "deployment/web", "priorityclass/workpull-producer") })
	w.awaitSize("workers", 3)
	return w.intake("web")
}

// awaitRecovery waits until both producer pods and the operator are ready, and the client submits.
func (i intake) awaitRecovery() {
	i.Helper()
	awaitOperator(i)
	i.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
	i.awaitSubmission()
}
