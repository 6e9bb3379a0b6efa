package scaling

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/workpull/operator/internal/fullgroups"
)

// TestTranscripts runs the stories under testdata/stories. Their commands set the pools, the workers and
// the state of the producer, and `decide` prints the decisions.
func TestTranscripts(t *testing.T) {
	datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
		s := newScript()
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			return s.run(args{t, d})
		})
	})
}

// script is the state of one story.
type script struct {
	now      time.Time
	producer ProducerState
	pools    []Pool
}

func newScript() *script {
	return &script{now: time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)} // a Monday
}

func (s *script) run(a args) string {
	switch a.d.Cmd {
	case "begin": // a new, empty state
		*s = *newScript()
	case "time":
		now, err := time.Parse(time.RFC3339, a.first())
		a.must(err)
		s.now = now
		if s.producer.Snapshot != nil {
			s.producer.Snapshot.At = now
		}
	case "pool":
		s.setPool(a)
	case "behavior":
		s.setBehavior(a)
	case "schedule":
		s.addSchedule(a)
	case "worker":
		s.setWorkers(a)
	case "gone":
		s.removeWorkers(a)
	case "producer":
		s.producer.Stale, s.producer.Gone = a.has("stale"), a.has("gone")
		if a.has("silent") {
			s.producer.Snapshot = nil
		}
		if a.has("heard") { // since when the producer answers
			s.producer.HeardSince = s.now.Add(-a.duration("heard", 0))
		}
	case "snapshot":
		s.producer.Snapshot = snapshotOf(a, s.now)
	case "leader": // another operator takes over, without history
		s.producer.History = History{}
	case "decide":
		return s.decide(a)
	default:
		a.d.Fatalf(a.t, "unknown command %s", a.d.Cmd)
	}
	return ""
}

func (s *script) pool(name string) *Pool {
	i := slices.IndexFunc(s.pools, func(p Pool) bool { return p.Name == name })
	if i < 0 {
		s.pools = append(s.pools, Pool{Name: name, Slots: 1,
			Autoscaling: &Autoscaling{MaxReplicas: 50, TargetDrain: 30 * time.Second, IdleTimeout: time.Minute}})
		i = len(s.pools) - 1
	}
	return &s.pools[i]
}

func (s *script) setPool(a args) {
	p := s.pool(a.first())
	if a.has("external") {
		p.Autoscaling = nil
	}
	if a.has("replicas") {
		n := int32(a.num("replicas", 0))
		p.Replicas = &n
	}
	p.Weight = int32(a.num("weight", int(p.Weight)))
	p.Slots = a.num("slots", p.Slots)
	p.StartTime = a.duration("start", p.StartTime)
	p.Creating, p.Refused = a.num("creating", 0), a.has("refused")
	if a.has("suspend") {
		p.Suspend = a.num("suspend", 1) == 1
	}
	if as := p.Autoscaling; as != nil {
		as.MinReplicas, as.MaxReplicas = a.num("min", as.MinReplicas), a.num("max", as.MaxReplicas)
		as.SpareReplicas = a.num("spare", as.SpareReplicas)
		as.TargetDrain, as.IdleTimeout = a.duration("drain", as.TargetDrain), a.duration("idle", as.IdleTimeout)
		if a.has("per-slot") {
			as.TargetDrain, as.TargetJobsPerSlot = 0, *a.float("per-slot")
		}
	}
}

// setBehavior reads e.g. `behavior a down window=60 select=Min policies=(Pods/1/60,Percent/10/60)`.
func (s *script) setBehavior(a args) {
	rules := &autoscalingv2.HPAScalingRules{}
	if a.has("window") {
		n := int32(a.num("window", 0))
		rules.StabilizationWindowSeconds = &n
	}
	if a.has("select") {
		policy := autoscalingv2.ScalingPolicySelect(a.str("select", ""))
		rules.SelectPolicy = &policy
	}
	for _, text := range a.list("policies") {
		part := strings.Split(text, "/")
		value, err := strconv.Atoi(part[1])
		a.must(err)
		period, err := strconv.Atoi(part[2])
		a.must(err)
		rules.Policies = append(rules.Policies, autoscalingv2.HPAScalingPolicy{
			Type: autoscalingv2.HPAScalingPolicyType(part[0]), Value: int32(value), PeriodSeconds: int32(period)})
	}
	as := s.pool(a.first()).Autoscaling
	if a.has("up") {
		as.ScaleUp = rules
	}
	if a.has("down") {
		as.ScaleDown = rules
	}
}

func (s *script) addSchedule(a args) {
	cron := strings.Split(a.d.Input, "\n")
	if len(cron) != 2 {
		a.d.Fatalf(a.t, "wanted two lines, start and end")
	}
	schedule, err := ParseSchedule(a.str("name", "daily"), a.str("zone", ""), cron[0], cron[1])
	a.must(err)
	schedule.MinReplicas, schedule.MaxReplicas = a.optionalInt("min"), a.optionalInt("max")
	as := s.pool(a.first()).Autoscaling
	as.Schedules = append(as.Schedules, schedule)
}

var phases = map[string]Phase{"unscheduled": Unscheduled, "starting": Starting, "ready": Ready, "notready": NotReady,
	"failing": Failing, "lost": Lost, "terminating": Terminating}

// setWorkers reads e.g. `worker a-0 a-1 ready held=0 idle=90s for=10m`. The name of the pool comes before
// the dash. Without held or idle, it is not known whether the worker has a job. Times count back from now.
func (s *script) setWorkers(a args) {
	w := Worker{Phase: Ready, Since: s.now.Add(-a.duration("for", 10*time.Minute)),
		Held: a.optionalInt("held"), Retiring: a.has("retiring"), Leaving: a.has("leaving"), Disrupted: a.has("disrupted"), Extra: a.has("extra"), Outdated: a.has("outdated"), Slots: a.num("slots", 0),
		FailsJobs: a.has("failsjobs"), Paused: a.has("paused")}
	if a.has("idle") {
		since := s.now.Add(-a.duration("idle", 0))
		zero := 0
		w.IdleSince, w.Held = &since, &zero
	}
	var named []string
	for _, arg := range a.d.CmdArgs {
		if phase, ok := phases[arg.Key]; ok {
			w.Phase = phase
		} else if strings.Contains(arg.Key, "-") {
			named = append(named, arg.Key)
		}
	}
	for _, name := range named {
		pool, _, _ := strings.Cut(name, "-")
		p := s.pool(pool)
		p.Workers = slices.DeleteFunc(p.Workers, func(w Worker) bool { return w.Name == name })
		w.Name = name
		p.Workers = append(p.Workers, w)
	}
}

func (s *script) removeWorkers(a args) {
	for _, arg := range a.d.CmdArgs {
		pool, _, _ := strings.Cut(arg.Key, "-")
		p := s.pool(pool)
		p.Workers = slices.DeleteFunc(p.Workers, func(w Worker) bool { return w.Name == arg.Key })
	}
}

func snapshotOf(a args, now time.Time) *Snapshot {
	s := &Snapshot{ArrivalRate: a.float("arrivals"), ServiceRate: a.float("service"), RejectionRate: a.float("rejections")}
	s.At = now.Add(-a.duration("age", 0))
	s.Waiting, s.Buffered, s.Running, s.Delayed = a.num("waiting", 0), a.num("buffered", 0), a.num("running", 0), a.num("delayed", 0)
	if a.has("job") {
		d := a.duration("job", 0)
		s.JobTime = &d
	}
	if a.has("ages") { // e.g. ages=11x60s
		count, age, _ := strings.Cut(a.str("ages", ""), "x")
		n, err := strconv.Atoi(count)
		a.must(err)
		d, err := time.ParseDuration(age)
		a.must(err)
		s.RunningFor = slices.Repeat([]time.Duration{d}, n)
	}
	s.StartsPerSecond, s.BlockedRate = orZero(a.float("rate")), orZero(a.float("blocked-arrivals"))
	for _, kind := range []string{"", "small-"} { // the numbers are those of each group
		if blocked := a.num(kind+"blocked", 0); blocked > 0 {
			groups := max(1, a.num(kind+"groups", 0))
			s.Blocked += groups * blocked
			s.FullGroupClasses.Add(fullgroups.Class{Slots: a.num("group-slots", 0), Dispatched: a.num(kind+"dispatched", 0), Blocked: blocked}, groups)
		}
	}
	if a.has("ended") {
		s.Ended = new(uint64(a.num("ended", 0)))
	}
	s.Waited, s.UrgentLifetime = a.duration("waited", 0), a.duration("lifetime", 0)
	s.Urgent, s.Alone = a.num("urgent", 0), a.num("alone", 0)
	s.AvoidedSlots, s.InSources = a.num("avoided-slots", 0), a.num("in-sources", 0)
	s.DeclinedInARow, s.DeadlineSlots = a.num("declined", 0), a.num("deadline-slots", 0)
	s.BreakerTripped, s.FailingFor = a.has("tripped"), a.duration("failing", 0)
	if a.has("stalled") {
		s.Unstored = 1
	}
	if a.has("rate-wait") {
		s.RateWait = now.Add(a.duration("rate-wait", 0)).Sub(s.At)
	}
	if a.has("due") {
		s.Scheduled, s.NextDue = 1, now.Add(a.duration("due", 0)).Sub(s.At)
	}
	if a.has("last") {
		last := now.Add(-a.duration("last", 0))
		s.LastArrival = &last
	}
	return s
}

// decide advances the time (`after=10s`) and prints the decisions. The snapshot stays fresh unless the
// producer is stale or `unheard` is given. With `apply`, missing pods are created in the phase `as`, and
// victims are removed.
func (s *script) decide(a args) string {
	passed := a.duration("after", 0)
	s.now = s.now.Add(passed)
	if snapshot := s.producer.Snapshot; snapshot != nil && !s.producer.Stale && !a.has("unheard") {
		fresh := *snapshot
		fresh.At, fresh.NextDue, fresh.RateWait = fresh.At.Add(passed), fresh.NextDue-passed, max(0, fresh.RateWait-passed)
		s.producer.Snapshot = &fresh
	}
	decisions, history := Decide(s.producer, s.pools, s.now)
	s.producer.History = history
	var b strings.Builder
	for i, d := range decisions {
		fmt.Fprintf(&b, "%s: desired %d", d.Pool, d.Desired)
		if !d.Owned {
			b.WriteString(" (not written)")
		}
		if d.Create > 0 {
			fmt.Fprintf(&b, ", create %d", d.Create)
		}
		if len(d.Victims) > 0 {
			fmt.Fprintf(&b, ", victims %s", strings.Join(d.Victims, " "))
			if d.Unconfirmed {
				b.WriteString(" (unconfirmed)")
			}
		}
		if len(d.Drain) > 0 {
			fmt.Fprintf(&b, ", drain %s", strings.Join(d.Drain, " "))
		}
		if d.LimitedBy != Unlimited {
			fmt.Fprintf(&b, ", limited by %s", d.LimitedBy)
		}
		if a.has("next") {
			fmt.Fprintf(&b, ", next decision in %s", d.Due.Sub(s.now))
		}
		if n := d.Numbers; n.Slots > 0 {
			fmt.Fprintf(&b, " (%.1f slots", n.Slots)
			if n.Measured {
				fmt.Fprintf(&b, ", %s a job", n.JobTime.Round(time.Millisecond))
			}
			b.WriteString(")")
		}
		fmt.Fprintf(&b, "\n  %s\n", d.Reason)
		if a.has("apply") {
			s.apply(&s.pools[i], d, phases[a.str("as", "starting")])
		}
	}
	return b.String()
}

func (s *script) apply(p *Pool, d Decision, as Phase) {
	p.Workers = slices.DeleteFunc(p.Workers, func(w Worker) bool { return slices.Contains(d.Victims, w.Name) })
	for slot := 0; d.Create > 0; slot++ {
		name := fmt.Sprintf("%s-%d", p.Name, slot)
		if !slices.ContainsFunc(p.Workers, func(w Worker) bool { return w.Name == name }) {
			p.Workers = append(p.Workers, Worker{Name: name, Phase: as, Since: s.now})
			d.Create--
		}
	}
}

// args are the arguments of a command.
type args struct {
	t *testing.T
	d *datadriven.TestData
}

func (a args) must(err error) {
	if err != nil {
		a.d.Fatalf(a.t, "%v", err)
	}
}

func (a args) has(name string) bool { return a.d.HasArg(name) }

func (a args) first() string {
	if len(a.d.CmdArgs) == 0 {
		a.d.Fatalf(a.t, "wanted a name")
	}
	return a.d.CmdArgs[0].Key
}

func (a args) list(name string) []string {
	for _, arg := range a.d.CmdArgs {
		if arg.Key == name {
			return arg.Vals
		}
	}
	return nil
}

func (a args) str(name, otherwise string) string {
	if vals := a.list(name); len(vals) > 0 {
		return vals[0]
	}
	return otherwise
}

func (a args) num(name string, otherwise int) int {
	n, err := strconv.Atoi(a.str(name, strconv.Itoa(otherwise)))
	a.must(err)
	return n
}

func (a args) optionalInt(name string) *int {
	if !a.has(name) {
		return nil
	}
	n := a.num(name, 0)
	return &n
}

func (a args) float(name string) *float64 {
	if !a.has(name) {
		return nil
	}
	f, err := strconv.ParseFloat(a.str(name, ""), 64)
	a.must(err)
	return &f
}

func (a args) duration(name string, otherwise time.Duration) time.Duration {
	d, err := time.ParseDuration(a.str(name, otherwise.String()))
	a.must(err)
	return d
}
