package controllers_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

func patchPeriodic(t *testing.T, p *v1alpha1.Producer, entries string) error {
	return api.Patch(t.Context(), p, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"periodic": `+entries+`}}`)))
}

// setPeriodic changes spec.periodic of the Producer jobs, and returns the version of the file that its pods get.
func setPeriodic(t *testing.T, p *v1alpha1.Producer, entries string) (version string) {
	t.Helper()
	require.NoError(t, patchPeriodic(t, p, entries))
	eventually(t, "the entries "+entries, func(c *complaints) {
		file := waitForKeys(t, p.Namespace, "jobs").Data["jobs.periodic"]
		assert.JSONEq(c, entries, string(file))
		version = control.PeriodicVersion(file)
	})
	return version
}

func TestPeriodicEntriesReachTheProducerAndReplaceNoPod(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	o, _ := operator(t, ns)
	p := producerWithTransport(ns, "jobs", "")
	create(t, p)
	quiet(t, o)
	template := waitForTemplate(t, ns, mutualTLS)
	setPeriodic(t, p, `[{"name": "digest", "cron": "0 2 * * *", "timeZone": "Europe/Berlin", "kind": "digest", "json": [1, {"to": "ann"}]},
		{"name": "sync", "every": "15s", "json": {"full": false}, "header": {"a": "b"}, "deadline": "30s", "maxAttempts": 2, "timeout": "5s"},
		{"name": "number", "every": "1s", "json": 9007199254740993}]`)
	require.Contains(t, string(waitForKeys(t, ns, "jobs").Data["jobs.periodic"]), "9007199254740993")
	require.NoError(t, patchPeriodic(t, p, `[{"name": "yearly", "every": "366d"}]`))
	eventually(t, "the days in hours", func(c *complaints) {
		assert.JSONEq(c, `[{"name": "yearly", "every": "8784h0m0s"}]`, string(waitForKeys(t, ns, "jobs").Data["jobs.periodic"]))
	})
	require.Empty(t, setPeriodic(t, p, `[]`))
	quiet(t, o)
	require.Equal(t, template, waitForTemplate(t, ns, mutualTLS))
}

func TestAnInvalidPeriodicEntryIsNamed(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	p, program := newProducer(ns, "jobs"), controltest.New()
	port, _ := program.Serve(t)
	create(t, p)
	activeProducer(t, ns, "jobs-0", port)
	operator(t, ns)
	const invalid, fault = "True " + v1alpha1.ReasonInvalidPeriodicEntry, "periodic entry digest: the cron is bad"

	program.SetManifest(control.ManifestEntries{Version: setPeriodic(t, p, `[{"name": "digest", "cron": "0 25 * * *"}]`), Fault: fault})
	require.Equal(t, fault, waitForCondition(t, p, v1alpha1.ConditionDegraded, invalid))
	require.Contains(t, waitForEvent(t, p, v1alpha1.ReasonInvalidPeriodicEntry), fault)

	setPeriodic(t, p, `[{"name": "digest", "cron": "0 2 * * *"}]`)
	waitForCondition(t, p, v1alpha1.ConditionDegraded, "False AsExpected") // the producer's fault is about the earlier file

	setPeriodic(t, p, `[{"name": "digest", "cron": "0 2 * * *", "lane": "mails"}]`)
	require.Regexp(t, `^periodic entry digest: the lane "mails" does not exist.* lanes are default$`, waitForCondition(t, p, v1alpha1.ConditionDegraded, invalid))
}

func TestMalformedPeriodicEntriesAreRefused(t *testing.T) {
	t.Parallel()
	p := newProducer(namespace(t), "jobs")
	create(t, p)
	for entries, want := range map[string]string{
		`{"name": "a"}`: "exactly one of cron and every",
		`{"name": "a", "every": "1s", "cron": "@daily"}`:             "exactly one of cron and every",
		`{"name": "a", "every": "1s", "timeZone": "UTC"}`:            "only for cron",
		`{"name": "a", "every": "1s"}, {"name": "a", "every": "2s"}`: "Duplicate",
		`{"name": "a", "every": "1s", "json": {}, "text": ""}`:       "at most one of json, text and base64",
		`{"name": "a", "every": "1s", "json": 0, "base64": "AA"}`:    "at most one of json, text and base64",
		`{"name": "a", "every": "1s", "text": "a", "base64": "AA"}`:  "at most one of json, text and base64",
		`{"name": "a b", "every": "1s"}`:                             "name",
		`{"name": "a", "every": "10ms"}`:                             "between 1s and 8784h",
		`{"name": "a", "every": "1s", "deadline": "0s"}`:             "between 1s and 8784h",
		`{"name": "a", "every": "1s", "timeout": "200h"}`:            "between 1s and 168h",
		`{"name": "a", "every": "1s", "maxAttempts": 0}`:             "between 1 and 1000",
	} {
		require.ErrorContains(t, patchPeriodic(t, p, "["+entries+"]"), want, entries)
		local := p.DeepCopy()
		require.NoError(t, json.Unmarshal([]byte("["+entries+"]"), &local.Spec.Periodic))
		local.SetDefaults()
		require.ErrorContains(t, local.Validate().ToAggregate(), want, "local mode refuses %s", entries)
	}
	require.ErrorContains(t, patchPeriodic(t, p, `[{"name": "a", "every": "367d"}]`), "whole days up to 366d")
}
