package controllers_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/controllers"
	"github.com/workpull/operator/internal/testing/scrape"
)

// The metrics follow a pool up and down, drop what a silent producer said last, and end with their objects.
func TestMetricsFollowAPool(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	registry := prometheus.NewPedanticRegistry()
	o, _ := operatorWith(t, ns, controllers.CacheOptions([]string{ns}), controllers.Options{Image: stock.Image, Metrics: registry})
	common := regexp.MustCompile(`workpull_|,?namespace="` + ns + `"(,pool="pool")?,producer="jobs"|"`)
	shows := func(want map[string]float64, absent ...string) {
		t.Helper()
		eventually(t, "the metrics", func(c *complaints) {
			got := map[string]float64{}
			for series, value := range scrape.Registry(t, registry) {
				got[strings.Replace(common.ReplaceAllString(series, ""), "{,", "{", 1)] = value
			}
			assert.Subset(c, got, want)
			for _, series := range absent {
				assert.NotContains(c, got, series)
			}
		})
	}

	pool, producer, pods := staffed(t, o, ns, 5)
	producer.Wait(7)
	shows(map[string]float64{
		"pool_desired_workers{}": 5, "pool_ready_workers{}": 5, "pool_busy_workers{}": 5, "pool_idle_workers{}": 0,
		"pool_workers_created_total{}": 5, "pool_producer_reachable{}": 1,
		"pool_condition{condition=Available,reason=Ready}": 1, "producer_condition{condition=Degraded,reason=AsExpected}": 0,
		"decision_jobs{state=waiting}": 7, "decision_jobs{state=running}": 5, "decision_workers{state=busy}": 5,
		"decision_needed_slots{}": 12, "decision_wanted_workers{}": 5, "decision_max_workers{}": 5,
		"decision_limited_by{limit=MaxReplicas}": 1,
	}, "decision_limited_by{limit=None}")

	producer.Wait(0)
	producer.Hold(string(pods["pool-1"].UID), 0)
	shows(map[string]float64{
		"pool_desired_workers{}": 4, "pool_terminating_workers{}": 1,
		"pool_workers_deleted_total{reason=surplus}": 1, "pool_workers_deleted_total{reason=failed}": 0,
	})

	producer.Fail(errors.New("the queue is down"))
	shows(map[string]float64{"pool_desired_workers{}": 4, "pool_producer_reachable{}": 0, "decision_limited_by{limit=ProducerUnknown}": 1},
		"pool_busy_workers{}", "decision_jobs{state=waiting}", "decision_workers{state=busy}")

	require.NoError(t, api.Delete(t.Context(), pool))
	require.NoError(t, api.Delete(t.Context(), newProducer(ns, "jobs")))
	eventually(t, "the end of their series", func(c *complaints) {
		assert.Equal(c, scrape.Samples{"workpull_operator_leader": 1}, scrape.Registry(t, registry))
	})
}
