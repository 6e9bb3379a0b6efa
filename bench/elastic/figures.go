package main

import "github.com/workpull/operator/bench/internal/series"

// figure is a line of the table.
type figure struct {
	source             string // the benchmark and its metric
	name, unit, better string
	goal               *float64
}

func figures() []figure {
	const lower, higher = series.Lower, series.Higher
	all := []figure{
		{"FromZeroAndBack created-p50-ms", "job sent at zero workers to pod created, p50", "ms", lower, nil},
		{"FromZeroAndBack created-p99-ms", "job sent at zero workers to pod created, p99", "ms", lower, new(100.)},
		{"FromZeroAndBack running-p50-ms", "job sent at zero workers to job running, p50", "ms", lower, new(2000.)},
		{"FortyWorkers ready-s", "0 to 40 ready workers", "s", lower, new(30.)},
		{"KilledWorker resumed-p99-ms", "worker killed to its job running elsewhere, p99", "ms", lower, new(500.)},
		{"FromZeroAndBack deleted-p99-ms", "idle timeout over to pod deleted, p99", "ms", lower, new(1000.)},
		{"ScaleDownUnderLoad victims", "scale-down under load: workers removed", "pods", higher, nil},
		{"ScaleDownUnderLoad interrupted", "scale-down under load: jobs interrupted", "jobs", lower, new(0.)},
		{"PlaceChangesHands after-free-p50-ms", "place in a budget free to next pod created, p50", "ms", lower, nil},
		{"PlaceChangesHands after-free-p99-ms", "place in a budget free to next pod created, p99", "ms", lower, new(1000.)},
		{"PlaceChangesHands after-job-p50-ms", "retired worker's job ended to next pod created, p50", "ms", lower, nil},
		{"PlaceChangesHands after-job-p99-ms", "retired worker's job ended to next pod created, p99", "ms", lower, nil},
		{"ThousandSlotsAtRest dns-queries", "1,000 slots at rest: DNS queries in a minute", "queries", lower, new(0.)},
		{"ThousandSlotsAtRest connections", "1,000 slots at rest: connections opened in a minute", "connections", lower, new(0.)},
		{"ThousandSlotsAtRest api-requests", "1,000 slots at rest: producer's API requests in a minute", "requests", lower, new(0.)},
		{"ThousandSlotsAtRest producer-segments/s", "1,000 slots at rest: producer's TCP segments", "1/s", lower, nil},
		{"ThousandSlotsAtRest producer-millicores", "1,000 slots at rest: producer's processor use", "millicores", lower, nil},
		{"ThousandSlotsAtRest workers-millicores", "1,000 slots at rest: workers' processor use", "millicores", lower, nil},
		{"Decide10000Workers/waiting=0 cpu-ms/op", "Decide for 10,000 workers in 100 pools, shrinking", "ms", lower, new(5.)},
		{"Decide10000Workers/waiting=5000 cpu-ms/op", "Decide for 10,000 workers in 100 pools, growing", "ms", lower, new(5.)},
	}
	for _, load := range []struct{ source, name string }{{"Load/producers=1 ", "kwok, 1 producer: "}, {"Load/producers=100 ", "kwok, 100 producers: "}} {
		for _, f := range []figure{
			{"creates/s", "pods created", "1/s", higher, new(100.)},
			{"deletes/s", "pods deleted", "1/s", higher, nil},
			{"extra-pods", "pods beyond the desired number", "pods", lower, new(0.)},
			{"rise-cpu-s", "operator's processor time for the rise", "s", lower, nil},
			{"churn-decision-ms", "reconcile around a decision while jobs change, mean", "ms", lower, new(5.)},
			{"churn-millicores", "operator's processor use while jobs change", "millicores", lower, nil},
			{"rest-millicores", "operator's processor use at rest", "millicores", lower, nil},
			{"rest-writes", "API writes at rest", "writes", lower, new(0.)},
			{"peak-MiB", "operator's peak memory", "MiB", lower, nil},
		} {
			f.source, f.name = load.source+f.source, load.name+f.name
			all = append(all, f)
		}
	}
	return all
}
