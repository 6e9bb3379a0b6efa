package producer

import (
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/runtime/control"
)

func TestReadyWaitsUntilTheProducerHasItsPeriodicEntries(t *testing.T) {
	p := &v1alpha1.Producer{Spec: v1alpha1.ProducerSpec{Periodic: &[]v1alpha1.PeriodicEntry{{Name: "digest", Cron: new("@daily")}}}}
	p.Generation = 2
	version := control.PeriodicVersion(children.Periodic(p))
	answer := func(version, fault string) elastic.Jobs {
		return elastic.Jobs{Pod: "active", Manifest: control.ManifestEntries{Version: version, Fault: fault}}
	}
	for name, c := range map[string]struct {
		jobs      elastic.Jobs
		invalidAt int64 // the generation for which the status has a fault
		want      string
	}{
		"loaded":                         {answer(version, ""), 0, v1alpha1.ReasonReady},
		"a program that ignores them":    {answer("", ""), 0, v1alpha1.ReasonPeriodicPending},
		"invalid":                        {answer(version, "bad"), 0, v1alpha1.ReasonInvalidPeriodicEntry},
		"corrected, but not loaded":      {answer("earlier", "bad"), 1, v1alpha1.ReasonPeriodicPending},
		"invalid, and no answer so far":  {elastic.Jobs{}, 2, v1alpha1.ReasonInvalidPeriodicEntry},
		"valid for an upgraded producer": {answer(version, ""), 2, v1alpha1.ReasonReady},
	} {
		p.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDegraded, Reason: v1alpha1.ReasonInvalidPeriodicEntry, Message: "bad", ObservedGeneration: c.invalidAt}}
		ready, _ := withPeriodic(&state{producer: p, jobs: c.jobs}, metav1.Condition{Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonReady}, metav1.Condition{})
		require.Equal(t, c.want, ready.Reason, name)
	}
}
