package charts_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// hour has the values of series for an hour, one a minute, in the notation of promtool. In the labels, JOBS stands for
// a Producer, BASE and PEAK for two of its pools, SHOP for one of its sources, and GPUS for a budget.
type hour map[string]string

type alertCase struct {
	name   string
	series hour
	fires  string // the alerts that fire during the hour, which is one for each fault
}

const (
	unstartedAge = "oldest_unstarted_job_age_seconds{JOBS}"
	runningAge   = "longest_running_job_age_seconds{JOBS}"
	rateWait     = "rate_limit_wait_seconds{JOBS}"
	available    = `producer_condition{JOBS,condition="Available"}`
	starting     = `source_state{SHOP,state="Starting"}`
	failing      = `source_state{SHOP,state="Failing"}`
	unknown      = `source_state{SHOP,state="Unknown"}`
	setAside     = "source_messages_set_aside{SHOP}"
	rejected     = "jobs_rejected_total{JOBS}"
	entryFailing = `periodic_failing_seconds{JOBS,name="sync",lane="pages"}`
	entryRetried = `periodic_retrying{JOBS,name="sync",lane="pages"}`
	failingKind  = `kind_jobs_stuck{JOBS,lane="default",kind="invoice",cause="failing"}`
	overdueKind  = `kind_jobs_stuck{JOBS,lane="default",kind="invoice",cause="overdue"}`
	confirmed    = "jobs_confirmed_total{JOBS}"
)

// withLanes adds two lanes with a pool each. Jobs wait in the lane pages, which PEAK serves.
func withLanes(series hour) hour {
	all := hour{
		`lane_pool{BASE,lane="default"}`: "1x60", `lane_pool{PEAK,lane="pages"}`: "1x60", "jobs_waiting{JOBS}": "3x60", confirmed: "7x60",
		`lane_oldest_unstarted_job_age_seconds{JOBS,lane="pages"}`: "60+60x60", "jobs_in_flight{JOBS}": "0x60", "jobs_running{JOBS}": "0x60",
	}
	maps.Copy(all, series)
	return all
}

var alertCases = []alertCase{
	{"only a standby operator", hour{"operator_leader": "0x60"}, "OperatorDown"},
	{"operator gone", hour{"operator_leader": "1x5 stale"}, "OperatorDown"},
	{"operator restarts", hour{"operator_leader": "1x5 stale _ 0 1x55"}, ""},
	{"operator crashes after each start", hour{"operator_leader": strings.Repeat("1 stale _ _ _ _ ", 10)}, "OperatorDown"},
	{"operator gone while a pool is suspended", hour{"operator_leader": "1 stale", "jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60"}, "OperatorDown"},
	{"webhook down", hour{"controller_runtime_reconcile_errors_total": "0 14x5 15x10 16x16 17x16 18x16"}, "ReconcileErrors"},
	{"API server restarts", hour{"controller_runtime_reconcile_errors_total": "0 9 14x60"}, ""},
	{"errors of another operator", hour{`controller_runtime_reconcile_errors_total{job="other"}`: "0+9x60"}, ""},
	{"producer crashes after each start", hour{available: strings.Repeat("1 0x4 ", 10)}, "ProducerUnavailable"},
	{"standby crashes", hour{
		available: "1x60", `producer_condition{JOBS,condition="Degraded"}`: strings.Repeat("0 1x4 ", 10),
	}, "ProducerDegraded"},
	{"no PodMonitor", hour{available: "1x60", "jobs_waiting{JOBS}": "_"}, "ProducerNotScraped"},
	{"producer down", hour{available: "0x60", "pool_producer_reachable{BASE}": "0x60"}, "ProducerUnavailable"},
	{"producer restarts", hour{available: "1 0 0 1x60", "pool_producer_reachable{BASE}": "1 0 0 0 1x60"}, ""},
	{"control port blocked", hour{available: "1x60", "pool_producer_reachable{BASE}": "0x60"}, "ProducerUnreachable"},
	{"wrong image", hour{`pool_condition{BASE,condition="Degraded"}`: "1x60", `pool_condition{BASE,condition="ReplicaFailure"}`: "1x60"}, "PoolDegraded"},
	{"bad release", hour{`pool_condition{BASE,condition="Degraded",reason="JobsFail"}`: "1x60", `pool_condition{BASE,condition="ReplicaFailure"}`: "1x60"}, "TemplateFailsJobs"},
	{"outage", hour{"jobs_failing{JOBS}": "0 0 50x18 0x40", rejected: "0+600x20 12000x40", confirmed: "0x20 60+60x40"}, "JobsFailing"},
	{"one kind only fails", hour{failingKind: "_ 2+1x20 stale", rejected: "0+600x20 12000x40", confirmed: "0+20x60"}, "KindOnlyFails"},
	{"the failing kind is all that its lane runs", hour{
		failingKind: "2 stale _ 9 stale", "jobs_failing{JOBS}": "9x60", `lane_jobs_failing{JOBS,lane="default"}`: "9x60",
	}, "JobsFailing"},
	{"quick jobs hang", hour{
		"workers{JOBS}": "2x60", "jobs_in_flight{JOBS}": "9x60", "jobs_running{JOBS}": "2x60", confirmed: "70x60", overdueKind: "_ 2x59",
	}, "JobsStuck"},
	{"the first jobs of a kind run long", hour{`kind_jobs_stuck{JOBS,lane="default",kind="video",cause="unjudged"}`: "_ 2x59", overdueKind: "0x60", failingKind: "0x60"}, ""},
	{"few attempts succeed", hour{rejected: "0+600x60", confirmed: "0+20x60"}, "MostAttemptsFailing"},
	{"half of the attempts succeed", hour{rejected: "0+600x60", confirmed: "0+600x60"}, ""},
	{"one job is retried", hour{rejected: "0 6+1x59", confirmed: "0x60"}, ""},
	{"crashing pods are replaced", hour{
		`pool_condition{BASE,condition="ReplicaFailure",reason="CrashLoopBackOff"}`: strings.Repeat("1 1 1 stale ", 15),
		`pool_condition{BASE,condition="ReplicaFailure",reason="NoFailure"}`:        strings.Repeat("stale _ _ 0 ", 15),
	}, "WorkersFailing"},
	{"Degraded comes and goes", hour{
		`pool_condition{BASE,condition="Degraded"}`: strings.Repeat("1 1 0 ", 20), `pool_condition{BASE,condition="ReplicaFailure"}`: "1x60",
	}, "WorkersFailing"},
	{"nodes are added", hour{`pool_condition{BASE,condition="ReplicaFailure",reason="Unschedulable"}`: strings.Repeat("1 stale _ ", 20)}, ""},
	{"no node comes", hour{`pool_condition{BASE,condition="ReplicaFailure",reason="Unschedulable"}`: "1x60"}, "WorkersFailing"},
	{"all pools are full", hour{
		`decision_limited_by{BASE,limit="MaxReplicas"}`: "1x60", `decision_jobs{BASE,state="waiting"}`: "90x60",
		"decision_wanted_workers{PEAK}": "5x60", "decision_max_workers{PEAK}": "5x60",
	}, "PoolAtMaximum"},
	{"another pool can grow", hour{
		`decision_limited_by{BASE,limit="MaxReplicas"}`: "1x60", `decision_jobs{BASE,state="waiting"}`: "90x60",
		"decision_wanted_workers{PEAK}": "4x60", "decision_max_workers{PEAK}": "5x60",
	}, ""},
	{"the other pool finds no node", hour{
		`decision_limited_by{BASE,limit="MaxReplicas"}`: "1x60", `decision_jobs{BASE,state="waiting"}`: "90x60",
		"decision_wanted_workers{PEAK}": "4x60", "decision_max_workers{PEAK}": "5x60", `decision_limited_by{PEAK,limit="StuckPods"}`: "1x60",
	}, "PoolAtMaximum"},
	{"operator gone while an alert is pending", hour{"operator_leader": "1 stale", `pool_condition{BASE,condition="Degraded"}`: "1 stale"}, "OperatorDown"},
	{"at zero without jobs", hour{"jobs_waiting{JOBS}": "0x60", "workers{JOBS}": "0x60", "jobs_dead{JOBS}": "0x60"}, ""},
	{"jobs and no pool", hour{"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", unstartedAge: "3000+60x60"}, "JobsWithoutWorkers"},
	{"one of two pools is suspended", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "3x60", "pool_desired_workers{PEAK}": "0x60",
		"decision_max_workers{PEAK}": "0x60", `pool_condition{PEAK,condition="Available",reason="Suspended"}`: "1x60",
	}, "JobsWithoutWorkers"},
	{"one pool is suspended, a schedule closes the other", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "0x60", "pool_desired_workers{PEAK}": "0x60",
		"decision_max_workers{BASE}": "0x60", `pool_condition{PEAK,condition="Available",reason="Suspended"}`: "1x60",
	}, ""},
	{"pools take turns in a budget", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "0x60", "decision_max_workers{BASE}": "0x60",
		"budget_need{GPUS}": "5x60", "budget_limit{GPUS}": "4x60",
	}, "BudgetAtLimit"},
	{"a budget is just enough", hour{"budget_need{GPUS}": "4x60", "budget_limit{GPUS}": "4x60"}, ""},
	{"a limit of 0 stops the pools", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "0x60", "decision_max_workers{BASE}": "0x60",
		"budget_need{GPUS}": "5x60", "budget_limit{GPUS}": "0x60",
	}, ""},
	{"a retired worker of another pool finishes a long job", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "1x60", "decision_max_workers{BASE}": "1x60",
		"budget_pool_need{BASE}": "1x60", "budget_pool_used{BASE}": "0x60",
	}, ""},
	{"a pool is starved in its budget", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "1x60", "decision_max_workers{BASE}": "1x60",
		"budget_pool_need{BASE}": "1x60", "budget_pool_used{BASE}": "0x60", `pool_condition{BASE,condition="Ready",reason="Starved"}`: "0x60",
	}, "PoolStarved JobsWithoutWorkers"},
	{"a pod has its place in a budget and does not start", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "1x60", "decision_max_workers{BASE}": "1x60",
		"budget_pool_need{BASE}": "1x60", "budget_pool_used{BASE}": "1x60",
	}, "JobsWithoutWorkers"},
	{"jobs wait for a budget that does not exist", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", "pool_desired_workers{BASE}": "0x60", "decision_max_workers{BASE}": "0x60",
		`pool_condition{BASE,condition="Degraded",reason="BudgetUnavailable"}`: "1x60",
	}, "PoolDegraded JobsWithoutWorkers"},
	{"handlers hang", hour{
		"workers{JOBS}": "2x60", "jobs_in_flight{JOBS}": "9x60", "jobs_running{JOBS}": "2x60", "jobs_confirmed_total{JOBS}": "7x60",
		unstartedAge: "0+60x60", runningAge: "0+60x60",
	}, "JobsNotFinishing"},
	{"long jobs, and none waits", hour{
		"workers{JOBS}": "2x60", "jobs_in_flight{JOBS}": "2x60", "jobs_running{JOBS}": "2x60", "jobs_confirmed_total{JOBS}": "7x60",
	}, ""},
	{"old jobs while a suspended pool finishes its last job", hour{
		"workers{JOBS}": "1x60", unstartedAge: "3000+60x60",
		"pool_desired_workers{BASE}": "0x60", `pool_condition{BASE,condition="Available",reason="Suspended"}`: "1x60",
	}, ""},
	{"old jobs while one of two pools is suspended", hour{
		"workers{JOBS}": "1x60", unstartedAge: "3000+60x60", "pool_desired_workers{PEAK}": "1x60",
		"pool_desired_workers{BASE}": "0x60", `pool_condition{BASE,condition="Available",reason="Suspended"}`: "1x60",
	}, "JobWaitingLong"},
	{"old jobs after a schedule has opened the pool", hour{
		"workers{JOBS}": "0x5 2x55", unstartedAge: "40000x60", "pool_desired_workers{BASE}": "0x5 2x55", "decision_max_workers{BASE}": "0x5 2x55",
	}, ""},
	{"a lane's pool has no worker while another lane flows", withLanes(hour{"workers{JOBS}": "2x60", confirmed: "0+60x60"}), "LaneStalled"},
	{"no lane has a worker", withLanes(hour{"workers{JOBS}": "0x60"}), "LaneStalled"},
	{"a lane has no pool", withLanes(hour{"workers{JOBS}": "2x60", `lane_pool{PEAK,lane="pages"}`: "_"}), "LaneStalled"},
	{"a lane is paused", withLanes(hour{"workers{JOBS}": "2x60", unstartedAge: "3000+60x60", `lane_paused{JOBS,lane="pages"}`: "1x60"}), ""},
	{"a lane's pool is suspended", withLanes(hour{
		"workers{JOBS}": "2x60", unstartedAge: "3000+60x60", `pool_condition{PEAK,condition="Available",reason="Suspended"}`: "1x60",
	}), ""},
	{"a lane's rate limit is spent", withLanes(hour{"workers{JOBS}": "0x60", `lane_rate_limit_wait_seconds{JOBS,lane="pages"}`: "9000-60x60"}), ""},
	{"a lane's handlers hang", withLanes(hour{"workers{JOBS}": "2x60", `kind_jobs{JOBS,lane="pages",state="running"}`: "2x60"}), "JobsNotFinishing"},
	{"only the pool of another lane can grow", withLanes(hour{
		`decision_limited_by{PEAK,limit="MaxReplicas"}`: "1x60", `decision_jobs{PEAK,state="waiting"}`: "90x60", `kind_confirmed_total{JOBS,lane="pages"}`: "0+9x60",
		"decision_wanted_workers{BASE}": "4x60", "decision_max_workers{BASE}": "5x60",
	}), "PoolAtMaximum"},
	{"another pool of the lane can grow", withLanes(hour{
		`decision_limited_by{PEAK,limit="MaxReplicas"}`: "1x60", `decision_jobs{PEAK,state="waiting"}`: "90x60", `kind_confirmed_total{JOBS,lane="pages"}`: "0+9x60",
		"decision_wanted_workers{BASE}": "4x60", "decision_max_workers{BASE}": "5x60", `lane_pool{BASE,lane="pages"}`: "1x60",
	}), ""},
	{"at zero while the rate limit is spent", hour{"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", rateWait: "9000-60x60"}, ""},
	{"no worker when the rate limit allows a start", hour{"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "0x60", rateWait: "600-60x10 0x50"}, "JobsWithoutWorkers"},
	{"idle workers while the rate limit is spent", hour{
		"jobs_waiting{JOBS}": "3x60", "workers{JOBS}": "2x60", "jobs_in_flight{JOBS}": "0x60", "jobs_running{JOBS}": "0x60",
		"jobs_confirmed_total{JOBS}": "7x60", unstartedAge: "9000x60", rateWait: "9000-60x60",
	}, ""},
	{"old jobs at the rate limit", hour{"workers{JOBS}": "2x60", unstartedAge: "9000x60", `decision_limited_by{BASE,limit="RateLimit"}`: "1x60"}, ""},
	{"old jobs in a full group", hour{"workers{JOBS}": "2x60", unstartedAge: "9000x60", "jobs_blocked{JOBS}": "9x60"}, ""},
	{"old jobs without a limit", hour{"workers{JOBS}": "2x60", unstartedAge: "9000x60", "jobs_blocked{JOBS}": "0x60", rateWait: "0x60"}, "JobWaitingLong"},
	{"one job hangs while others finish", hour{"workers{JOBS}": "2x60", "jobs_confirmed_total{JOBS}": "0+9x60", runningAge: "3000+60x60"}, "JobRunningLong"},
	{"each run of a frequent entry fails", hour{entryFailing: "0+60x60", entryRetried: "1 stale"}, "PeriodicFailing"},
	{"a frequent entry fails now and then", hour{entryFailing: strings.Repeat("20 80 10 ", 20)}, ""},
	{"a nightly run expires after its retries", hour{entryFailing: "0+60x60", entryRetried: "1x30 stale"}, "PeriodicFailing"},
	{"the long retry of a nightly run succeeds", hour{entryFailing: "0+60x49 0x10", entryRetried: "1x49 stale"}, ""},
	{"a failing entry is removed", hour{entryFailing: "0+60x6 stale"}, ""},
	{"runs are skipped in a paused lane", withLanes(hour{entryFailing: "0+60x60", `lane_paused{JOBS,lane="pages"}`: "1x60"}), ""},
	{"runs are skipped while their lane's pool is suspended", withLanes(hour{
		entryFailing: "0+60x60", `pool_condition{PEAK,condition="Available",reason="Suspended"}`: "1x60",
	}), ""},
	{"runs are skipped while a schedule closes the only pool", hour{
		entryFailing: "0+60x60", "pool_desired_workers{BASE}": "0x60", "decision_max_workers{BASE}": "0x60",
	}, ""},
	{"an entry fails while another lane's pool is suspended", withLanes(hour{
		entryFailing: "0+60x60", `kind_rejected_total{JOBS,lane="pages"}`: "0+4x60", "pool_desired_workers{BASE}": "0x60", "pool_desired_workers{PEAK}": "1x60",
		`pool_condition{BASE,condition="Available",reason="Suspended"}`: "1x60",
	}), "PeriodicFailing"},
	{"an entry of the manifest is invalid", hour{available: "1x60", `producer_condition{JOBS,condition="Degraded",reason="InvalidPeriodicEntry"}`: "1x60"}, "ProducerDegraded"},
	{"dead letter", hour{"jobs_dead{JOBS}": "0 1x60"}, "DeadJobs"},
	{"database down", hour{"queue_errors_total{JOBS}": "0+9x60"}, "QueueErrors"},
	{"database fails over", hour{"queue_errors_total{JOBS}": "0 0 9x60"}, ""},
	{"database loses commits", hour{"queue_gaps_total{JOBS}": "0 0 1x60"}, "QueueWentBack"},
	{"backlog full", hour{`intake_requests_total{JOBS,code="429"}`: "0+9x60"}, "BacklogFull"},
	{"backlog full for a moment", hour{`intake_requests_total{JOBS,code="429"}`: "0 9x60", `intake_requests_total{JOBS,code="202"}`: "0+9x60"}, ""},
	{"wrong password of a source", hour{
		available: "1x60", failing: "1x60", `producer_condition{JOBS,condition="Degraded",reason="SourceFailing"}`: "1x60",
		`producer_condition{JOBS,condition="Ready",reason="SourceFailing"}`: "0x60",
	}, "SourceNotWorking"},
	{"relay finds no node", hour{
		available: "1x60", starting: "1x60", `producer_condition{JOBS,condition="Ready",reason="SourceStarting"}`: "0x60",
	}, "SourceNotWorking"},
	{"relay's port blocked", hour{available: "1x60", unknown: "1x60"}, "SourceNotWorking"},
	{"relay crashes after each start", hour{
		starting: strings.Repeat("1 0 0 0 ", 15), unknown: strings.Repeat("0 0 1 0 ", 15), failing: strings.Repeat("0 0 0 1 ", 15),
		`source_state{SHOP,state="Working"}`: strings.Repeat("0 1 0 0 ", 15),
	}, "SourceNotWorking"},
	{"source's database fails over", hour{failing: "0 1x4 0x55"}, ""},
	{"relay often connects again", hour{failing: strings.Repeat("1 0 0 ", 20)}, ""},
	{"failing source is removed", hour{failing: "1x6 stale"}, ""},
	{"source of a producer that is down", hour{available: "0x30 1x30", failing: "1x32 0x28"}, "ProducerUnavailable"},
	{"source of a producer that crashes after each start", hour{available: strings.Repeat("1 0x4 ", 10), failing: "1x60"}, "ProducerUnavailable"},
	{"source of a producer whose disk is full", hour{available: "1x60", "queue_errors_total{JOBS}": "0+9x60", failing: "1x60"}, "QueueErrors"},
	{"operator reaches neither producer nor relay", hour{available: "1x60", "pool_producer_reachable{BASE}": "0x60", unknown: "1x60"}, "ProducerUnreachable"},
	{"source fails while a standby crashes", hour{
		available: "1x60", failing: "1x60", `producer_condition{JOBS,condition="Degraded",reason="CrashLoopBackOff"}`: "1x60",
	}, "ProducerDegraded SourceNotWorking"},
	{"source waits for room", hour{
		`source_state{SHOP,state="ProducerFull"}`: "1x60", failing: "0x60", setAside: "0x60", `intake_requests_total{JOBS,code="429"}`: "0+60x60",
	}, "BacklogFull"},
	{"row refused", hour{setAside: "2x60"}, "SourceMessagesSetAside"},
	{"refused row is corrected at once", hour{setAside: "0 1x3 0x56"}, ""},
}

// withRestarts returns the cases again with an operator that restarts every four minutes, and has no series then.
func withRestarts(cases []alertCase) (restarted []alertCase) {
	ofOperator := regexp.MustCompile(`^(operator_|pool_|decision_|budget_|source_|producer_condition)`)
	for _, c := range cases {
		if c.series["operator_leader"] != "" || c.fires == "ReconcileErrors" { // errors count for one process
			continue
		}
		series := maps.Clone(c.series)
		series["operator_leader"] = "1x60"
		for name, values := range series {
			if value, _ := strings.CutSuffix(values, "x60"); ofOperator.MatchString(name) && !strings.Contains(value, " ") {
				series[name] = strings.Repeat(value+"x2 stale ", 15)
			}
		}
		restarted = append(restarted, alertCase{c.name + ", with restarts", series, c.fires})
	}
	return restarted
}

// Prometheus evaluates the rules as the chart renders them.
func TestEachFaultFiresOneAlert(t *testing.T) {
	if testing.Short() {
		t.Skip("each case takes a second of processor time")
	}
	type object = map[string]any
	const jobs = `namespace="mail",producer="jobs"`
	expand := strings.NewReplacer("JOBS", jobs, "BASE", jobs+`,pool="base"`, "PEAK", jobs+`,pool="peak"`,
		"SHOP", jobs+`,source="shop"`, "GPUS", `namespace="mail",budget="gpus"`)
	group, fired := alertsOf(t, monitored), map[string]bool{}
	var tests []object
	for _, c := range slices.Concat(alertCases, withRestarts(alertCases)) {
		series := hour{"operator_leader": "1x60", "jobs_waiting{JOBS}": "0x60"}
		maps.Copy(series, c.series)
		var input, want []object
		for name, values := range series {
			if !strings.HasPrefix(name, "controller_runtime_") {
				name = "workpull_" + name
			}
			input = append(input, object{"series": expand.Replace(name), "values": strings.TrimSpace(values)})
		}
		for alert := range strings.FieldsSeq(c.fires) {
			fired["Workpull"+alert] = true
			want = append(want, object{"labels": `{alertname="Workpull` + alert + `"}`, "value": 1})
		}
		tests = append(tests, object{"name": c.name, "interval": "1m", "input_series": input, "promql_expr_test": []object{{
			"expr": `sum by (alertname) (max_over_time(ALERTS{alertstate="firing"}[1h]))`, "eval_time": "59m", "exp_samples": want,
		}}})
	}
	for some := range slices.Chunk(tests, 3) { // each case takes a second, and many times that on a busy machine
		promtool(t, "test", "rules", yamlFile(t, object{"rule_files": []string{ruleFile(t, group)}, "tests": some}))
	}
	for _, rule := range group.Rules {
		require.True(t, fired[rule.Alert], "no case fires %s", rule.Alert)
	}
}

// Prometheus scrapes and evaluates every 30 s. The first failure comes just after the scrape at 5m. An evaluation can lag
// 30 s behind a scrape, which promtool does not model, so the alerts must fire by 6m30s.
func TestFailingJobsAlertWithinTwoMinutes(t *testing.T) {
	type object = map[string]any
	var tests []object
	for alert, series := range map[string]map[string]string{
		"JobsFailing":         {"jobs_failing": "0x11 50x5"},
		"MostAttemptsFailing": {"jobs_rejected_total": "0x10 200+300x5", "jobs_confirmed_total": "0+3000x10 30100+10x5"},
		"JobsStuck":           {`kind_jobs_stuck{cause="overdue"}`: "_x13 4x5"},
		"KindOnlyFails":       {`kind_jobs_stuck{cause="failing"}`: "_x13 2x5"},
		"TemplateFailsJobs":   {`pool_condition{condition="Degraded",reason="JobsFail"}`: "_x13 1x5"},
	} {
		var input []object
		for name, values := range series {
			input = append(input, object{"series": "workpull_" + name, "values": values})
		}
		tests = append(tests, object{"name": alert, "interval": "30s", "input_series": input, "promql_expr_test": []object{{
			"expr": `count(ALERTS{alertstate="firing",alertname="Workpull` + alert + `"})`, "eval_time": "6m30s", "exp_samples": []object{{"labels": "{}", "value": 1}},
		}}})
	}
	rules := ruleFile(t, alertsOf(t, monitored))
	promtool(t, "test", "rules", yamlFile(t, object{"rule_files": []string{rules}, "evaluation_interval": "30s", "tests": tests}))
}
