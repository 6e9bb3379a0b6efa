package chaos

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func second(s int) time.Time { return time.Unix(int64(s), 0) }

// sound is a run without a violation. Each kind of fault hit another job early on.
// Then job j ran in pod a on node2, from second 100 to 110.
func sound() Outcome {
	o := Outcome{
		Kinds: Kinds, Duration: wave, MaxReplicas: 2,
		Accepted: []Job{{ID: "j", Length: 10 * time.Second}},
		States:   map[string]string{"j": "confirmed"},
		Attempts: []Attempt{
			{Job: "j", Pod: "a", Node: "node2", Start: second(100), End: second(110), Completed: true},
			{Job: "other", Pod: "a", Node: "node2", Start: second(1), Broken: true},
			{Job: "other", Pod: "b", Node: "node3", Start: second(1)},
		},
		Pods: 15, // 2 × (1 peak + 1 long cut) + 11 other faults
	}
	for _, kind := range Kinds {
		o.Faults = append(o.Faults, Fault{Kind: kind, From: second(2), To: second(3), Pod: "a"})
	}
	return o
}

func requireViolation(t *testing.T, o Outcome, want string) {
	t.Helper()
	_, violations := o.Check()
	if want == "" {
		require.Empty(t, violations)
		return
	}
	require.Len(t, violations, 1)
	require.Contains(t, violations[0], want)
}

func TestEachRuleCanBeViolated(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Outcome)
		want   string
	}{
		"none":                 {func(*Outcome) {}, ""},
		"unknown job":          {func(o *Outcome) { o.States = nil }, "job j is lost"},
		"job that still waits": {func(o *Outcome) { o.States["j"] = "waiting" }, "job j is lost"},
		"false confirmation":   {func(o *Outcome) { o.Attempts[0].Completed = false }, "no worker completed it"},
		"dead job":             {func(o *Outcome) { o.States["j"] = "dead" }, "job j is dead"},
		"one pod more":         {func(o *Outcome) { o.Pods++ }, "16 pods were created, want at most 15"},
		"failed submission":    {func(o *Outcome) { o.Calls = []Call{{Job: "k", Error: "401"}} }, "the client failed to submit job k"},
		"missing kind":         {func(o *Outcome) { o.Faults[0].Kind = Evict }, "no worker-kill took place"},
		"kill of an idle pod":  {func(o *Outcome) { o.Faults[0].Pod = "c" }, "had no effect"},
		"broken in vain":       {func(o *Outcome) { o.Attempts[1].Broken = false }, "had no effect"},
		"outage without a failure": {func(o *Outcome) {
			o.Faults = append(o.Faults, Fault{Kind: ServiceOutage, From: second(500), To: second(600)})
		}, "had no effect"},
		"a failed attempt is no run": {func(o *Outcome) {
			o.Attempts = append(o.Attempts, Attempt{Job: "j", Pod: "b", Node: "node3", Start: second(90), End: second(90), Broken: true})
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			o := sound()
			c.change(&o)
			requireViolation(t, o, c.want)
		})
	}
}

func TestSecondRunNeedsAFault(t *testing.T) {
	fault := func(kind Kind, target string, from, to int) Fault {
		return Fault{Kind: kind, Pod: target, Node: target, From: second(from), To: second(to)}
	}
	for name, c := range map[string]struct {
		faults  []Fault
		again   int
		allowed bool
	}{
		"no fault":                       {nil, 130, false},
		"kill during the run":            {[]Fault{fault(KillWorker, "a", 105, 106)}, 130, true},
		"kill just after the run":        {[]Fault{fault(KillWorker, "a", 111, 112)}, 130, true},
		"kill long after the run":        {[]Fault{fault(KillWorker, "a", 115, 116)}, 130, false},
		"kill before the run":            {[]Fault{fault(KillWorker, "a", 98, 99)}, 130, false},
		"kill after the second start":    {[]Fault{fault(KillWorker, "a", 105, 106)}, 103, false},
		"kill of another pod":            {[]Fault{fault(KillWorker, "b", 105, 106)}, 130, false},
		"forced deletion":                {[]Fault{fault(ForceDelete, "a", 99, 99)}, 130, true},
		"eviction during the run":        {[]Fault{fault(Evict, "a", 105, 105)}, 140, false},
		"eviction before the run":        {[]Fault{fault(Evict, "a", 84, 84)}, 130, false},
		"long cut":                       {[]Fault{fault(LongCut, "node2", 95, 125)}, 130, true},
		"long cut of another node":       {[]Fault{fault(LongCut, "node3", 95, 125)}, 130, false},
		"short cut":                      {[]Fault{fault(ShortCut, "node2", 108, 113)}, 130, false},
		"kill after a short cut":         {[]Fault{fault(ShortCut, "node2", 108, 113), fault(KillWorker, "a", 115, 116)}, 130, true},
		"producer's end during the run":  {[]Fault{fault(KillProducer, "", 105, 108)}, 130, true},
		"producer's end after the run":   {[]Fault{fault(KillProducer, "", 115, 118)}, 130, false},
		"crash of its node":              {[]Fault{fault(CrashNode, "node2", 105, 140)}, 130, true},
		"crash of the operator's node":   {[]Fault{fault(OperatorNode, "node2", 105, 140)}, 130, true},
		"drains":                         {[]Fault{fault(Drains, "", 60, 120)}, 130, false},
		"promotion just after the run":   {[]Fault{fault(Promotion, "", 113, 120)}, 130, true},
		"promotion long after the run":   {[]Fault{fault(Promotion, "", 115, 120)}, 130, false},
		"rollout and database outage":    {[]Fault{fault(Rollout, "", 90, 120), fault(DatabaseAway, "", 90, 120)}, 130, false},
		"faults of DNS and the operator": {[]Fault{fault(DNSOutage, "", 90, 120), fault(RestartOperator, "", 90, 120)}, 130, false},
	} {
		t.Run(name, func(t *testing.T) {
			o := sound()
			o.Faults = append(o.Faults, c.faults...)
			o.Attempts = append(o.Attempts, Attempt{Job: "j", Pod: "c", Node: "node3", Start: second(c.again)})
			if c.allowed {
				requireViolation(t, o, "")
			} else {
				requireViolation(t, o, "job j ran again")
			}
		})
	}
}

func TestAPauseCountsForTheLastFaultBeforeItsEnd(t *testing.T) {
	o := Outcome{
		Kinds:  []Kind{Rollout, DatabaseCut},
		Faults: []Fault{{Kind: Rollout, From: second(10)}, {Kind: DatabaseCut, From: second(20)}, {Kind: Rollout, From: second(40)}},
		Calls: []Call{
			{From: second(0), To: second(9)}, {From: second(11), To: second(12)}, {From: second(19), To: second(26)}, {From: second(41), To: second(43)},
		},
	}
	summary, _ := o.Check()
	require.Regexp(t, `rollout +2.0 s\n +database-cut +7.0 s$`, summary)
}

func TestSeedFixesAPlanWithEveryKind(t *testing.T) {
	for _, duration := range []time.Duration{Shortest, 20 * time.Minute} {
		plan := Plan(1, duration)
		require.Equal(t, plan, Plan(1, duration))
		require.NotEqual(t, plan, Plan(2, duration))
		var kinds []Kind
		for _, step := range append(Opening(1), plan...) {
			kinds = append(kinds, step.Kind)
			require.Less(t, step.At, duration)
		}
		require.Subset(t, kinds, PlainKinds)
	}
}
