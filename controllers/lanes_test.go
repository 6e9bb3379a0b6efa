package controllers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestLanesReachTheProducerAndTheirFaultsAreReported(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	p := producerWithTransport(ns, "jobs", "")
	create(t, p)
	quiet(t, o)
	template := waitForTemplate(t, ns, mutualTLS)
	waitForFile := func(want string) {
		eventually(t, "the lanes "+want, func(c *complaints) { assert.JSONEq(c, want, string(waitForKeys(t, ns, "jobs").Data["jobs.lanes"])) })
	}
	waitForFile(`{}`)

	patch := `{"spec": {"pausedLanes": ["default"], "lanes": [{"name": "pages", "kinds": ["ocr"], "rateLimit": {"jobs": 5}, "backoff": {"max": "10s"}}]}}`
	require.NoError(t, api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(patch))))
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionLanesServed, "False NoPool"), "no pool serves the lane pages, so")

	gpu, other := newPool(ns, "gpu", "jobs", 0), newPool(ns, "other", "jobs", 0)
	gpu.Spec.Lanes = []string{"pages"}
	create(t, gpu, other)
	waitForCondition(t, p, v1alpha1.ConditionLanesServed, "True AsExpected")
	waitForFile(`{"pools": {"gpu": ["pages"], "other": []}, "lanes": [
		{"name": "pages", "kinds": ["ocr"], "rateLimit": {"jobs": 5, "interval": "1s"}, "backoff": {"max": "10s"}}, {"name": "default", "paused": true}]}`)

	o.pass(time.Hour) // a new pool reports no fault, and the API server's clock has run on
	change(t, other, func(w *v1alpha1.WorkerPool) { w.Spec.Lanes = []string{"default", "pages"} })
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionLanesServed, "False LanesOverlap"), "gpu and other both name the lane pages")
	waitForCondition(t, gpu, v1alpha1.ConditionDegraded, "True LanesOverlap")
	change(t, other, func(w *v1alpha1.WorkerPool) { w.Spec.Lanes = []string{"page"} })
	require.Contains(t, waitForCondition(t, other, v1alpha1.ConditionDegraded, "True UnknownLane"), "lanes are pages, default")
	waitForCondition(t, gpu, v1alpha1.ConditionDegraded, "False AsExpected")

	quiet(t, o)
	require.Equal(t, template, waitForTemplate(t, ns, mutualTLS), "no pod is replaced")
}

func TestALaneStaysDedicatedUntilItIsHandedBack(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	_, stop := operator(t, ns)
	p, heavy := producerWithTransport(ns, "jobs", ""), newPool(ns, "heavy", "jobs", 0)
	p.Spec.Lanes, heavy.Spec.Lanes = &[]v1alpha1.Lane{{Name: "pages"}}, []string{"pages"}
	create(t, p, heavy, newPool(ns, "light", "jobs", 0))
	waitForCondition(t, p, v1alpha1.ConditionLanesServed, "True AsExpected")
	waitForFile := func(want string) {
		eventually(t, "the lanes "+want, func(c *complaints) { assert.JSONEq(c, want, string(waitForKeys(t, ns, "jobs").Data["jobs.lanes"])) })
	}

	stop()
	require.NoError(t, api.Delete(t.Context(), heavy))
	operator(t, ns)
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionLanesServed, "False NoPool"), "give that lane dedicated: false")
	waitForFile(`{"lanes": [{"name": "pages", "dedicated": true}], "pools": {"light": []}}`)

	change(t, p, func(p *v1alpha1.Producer) { p.Spec.Lanes = &[]v1alpha1.Lane{{Name: "pages", Dedicated: new(false)}} })
	waitForCondition(t, p, v1alpha1.ConditionLanesServed, "True AsExpected")

	change(t, p, func(p *v1alpha1.Producer) {
		p.Spec.Lanes, p.Spec.PausedLanes = &[]v1alpha1.Lane{{Name: "scans", Aliases: []string{"pages"}}}, &[]string{"pages"}
	})
	require.Contains(t, waitForCondition(t, p, v1alpha1.ConditionLanesServed, "False LaneRemoved"), "remove pages from spec.pausedLanes")
	waitForFile(`{"lanes": [{"name": "scans", "aliases": ["pages"]}], "pools": {"light": []}, "missing": [{"name": "pages", "paused": true}]}`)
}

func TestInvalidLanesAreRefused(t *testing.T) {
	t.Parallel()
	p := newProducer(namespace(t), "jobs")
	create(t, p)
	for lane, want := range map[string]string{
		`{"name": "a b"}`:                                           "such as mails",
		`{"name": "a"}, {"name": "a"}`:                              "Duplicate",
		`{"name": "a", "aliases": ["b c"]}`:                         "aliases[0]",
		`{"name": "a", "kinds": [""]}`:                              "at least 1 chars",
		`{"name": "a", "concurrency": 0}`:                           "leave it out for no limit",
		`{"name": "a", "jobTimeout": "5"}`:                          "such as 30s",
		`{"name": "a", "backoff": {"initial": "1m", "max": "10s"}}`: "must not be less",
	} {
		require.ErrorContains(t, api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"lanes": [`+lane+`]}}`))), want, lane)
	}
}
