package control

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control/controlpb"
)

// draw gives a random value to each field, also to those that are added later. So a field that does not travel fails the test.
func draw(t *rapid.T, name string, v reflect.Value) {
	n := rapid.IntRange(0, 3).Draw(t, name)
	switch p := v.Addr().Interface().(type) {
	case *time.Time:
		if n > 0 {
			*p = time.UnixMilli(int64(n))
		}
	case *time.Duration:
		*p = time.Duration(n) * time.Millisecond
	case *string:
		*p = "abc"[:n]
	case *bool:
		*p = n > 1
	case *float64:
		*p = float64(n) / 4
	case *int, *uint64:
		v.Set(reflect.ValueOf(n).Convert(v.Type()))
	case *fullgroups.Classes:
		p[n] = fullgroups.Class{Slots: n, Dispatched: 2 * n, Blocked: 3 * n}
	case *[]report.Lane: // clients get the sets instead
	case *[]string:
		if n > 0 {
			*p = []string{"a", "b"}[:n-1]
		}
	case *job.StuckCause:
		*p = job.StuckCause("abc"[:n])
	case *[]job.Stuck:
		for i := range n {
			*p = append(*p, job.Stuck{})
			draw(t, "stuck", reflect.ValueOf(&(*p)[i]).Elem())
		}
	case *[]Set:
		for range n / 2 {
			var set Set
			draw(t, "set", reflect.ValueOf(&set).Elem())
			set.Workers, set.Sets = nil, nil
			*p = append(*p, set)
		}
	case *[]Worker:
		for _, identity := range rapid.SliceOfNDistinct(rapid.IntRange(0, 12), 0, 10, rapid.ID).Draw(t, "identities") {
			var w Worker
			draw(t, "worker", reflect.ValueOf(&w).Elem())
			w.Identity, w.Running = fmt.Sprintf("uid-%02d/n/0", identity), !w.RunningSince.IsZero()
			*p = append(*p, w)
		}
		sortWorkers(*p)
	default:
		if v.Kind() != reflect.Pointer {
			for i := range v.NumField() {
				draw(t, v.Type().Field(i).Name, v.Field(i))
			}
		} else if n > 0 {
			v.Set(reflect.New(v.Type().Elem()))
			draw(t, name, v.Elem())
		}
	}
}

// compare tells what differs between two snapshots.
func compare(want, got *Snapshot) string {
	return cmp.Diff(want, got, cmpopts.EquateEmpty())
}

// overTheWire brings a delta to an assembly as bytes.
func overTheWire(a *assembly, d *delta, version, base uint64) (*Snapshot, error) {
	var got *Snapshot
	for u := range d.updates(version, base) {
		raw, err := proto.Marshal(u)
		if err != nil {
			return nil, err
		}
		received := &controlpb.Update{}
		if err := proto.Unmarshal(raw, received); err != nil {
			return nil, err
		}
		if got, err = a.add(received); err != nil {
			return nil, err
		}
	}
	return got, nil
}

// Whatever a state and the next are, what is sent of the next leads from the one
// to the other, and a value that is absent stays absent (S26).
func TestDeltasLeadToTheState(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var a assembly
		var from *Snapshot
		for version := uint64(1); version <= 4; version++ {
			to := &Snapshot{}
			draw(t, "snapshot", reflect.ValueOf(to).Elem())
			d := diff(from, to)
			got, err := overTheWire(&a, &d, version, max(version, 1)-1)
			if err != nil {
				t.Fatal(err)
			}
			if difference := compare(to, got); difference != "" {
				t.Fatalf("version %d (-want +got):\n%s", version, difference)
			}
			if again := diff(to, got); len(again.changed)+len(again.gone) != 0 {
				t.Fatalf("what is the same differs: %+v", again)
			}
			from = to
		}
	})
}

// pool of n workers, each busy with a job.
func manyWorkers(n int) *Snapshot {
	s := &Snapshot{Producer: report.Producer{At: time.UnixMilli(1_800_000_000_000), Session: uint64(1) << 63, Waiting: 0}}
	for i := range n {
		s.Workers = append(s.Workers, Worker{
			Identity: fmt.Sprintf("6ba7b810-9dad-11d1-80b4-%012d/ABCDEFGHIJ/0", i), Pod: fmt.Sprintf("emails-workers-%d", i), Host: "10.244.117.203:9000",
			Demand: 49, InFlight: 1, RunningID: fmt.Sprintf("order-2026-11-30-%08d", i), RunningAttempt: 1, Running: true,
			RunningSince: time.UnixMilli(1_800_000_000_000), Since: time.UnixMilli(1_800_000_000_000),
		})
	}
	return s
}

// A state that does not fit one message comes in several, and no message is
// larger than both ends allow.
func TestALargePoolComesInParts(t *testing.T) {
	want := manyWorkers(20_000)
	d := diff(nil, want)
	messages := 0
	for u := range d.updates(1, 0) {
		messages++
		require.Less(t, proto.Size(u), maxMessage/2)
	}
	require.Greater(t, messages, 2)
	var a assembly
	got, err := overTheWire(&a, &d, 1, 0)
	require.NoError(t, err)
	require.Equal(t, want, got)

	d = diff(want, &Snapshot{})
	got, err = overTheWire(&a, &d, 2, 1)
	require.NoError(t, err)
	require.Empty(t, got.Workers)
}

func TestAssemblyRefuses(t *testing.T) {
	v := func(n uint64) *uint64 { return &n }
	state := encodeState(&Snapshot{})
	named := func(identity string) *controlpb.Worker { return encodeWorker(&Worker{Identity: identity}) }
	whole := func(version uint64) *controlpb.Update {
		return &controlpb.Update{Version: v(version), State: state, Workers: []*controlpb.Worker{named("a"), named("b")}}
	}
	many := func(name string, n int) []*controlpb.Worker {
		workers := make([]*controlpb.Worker, n)
		for i := range workers {
			workers[i] = named(fmt.Sprintf("%s%06d", name, i))
		}
		return workers
	}
	for name, test := range map[string]struct {
		updates []*controlpb.Update
		want    string
	}{
		"no version":                    {[]*controlpb.Update{{}}, "no version"},
		"no state":                      {[]*controlpb.Update{{Version: v(1)}}, "no state"},
		"a change to what is not known": {[]*controlpb.Update{whole(1), {Version: v(3), Base: v(2), State: state}}, "changes version 2, but the client has version 1"},
		"a change at first":             {[]*controlpb.Update{{Version: v(3), Base: v(2), State: state}}, "the client has version 0"},
		"two versions at once":          {[]*controlpb.Update{{Version: v(1), More: true}, whole(2)}, "among updates to version 1"},
		"workers out of order":          {[]*controlpb.Update{{Version: v(1), Workers: []*controlpb.Worker{named("b"), named("a")}}}, `worker "a" out of order`},
		"out of order over two":         {[]*controlpb.Update{{Version: v(1), More: true, Workers: []*controlpb.Worker{named("b")}}, whole(1)}, `worker "a" out of order`},
		"a worker without a name":       {[]*controlpb.Update{{Version: v(1), Workers: []*controlpb.Worker{{}}}}, "out of order"},
		"gone with an endless name":     {[]*controlpb.Update{{Version: v(1), Gone: []string{strings.Repeat("a", maxIdentity+1)}}}, "identity is longer than 512 bytes"},
		"an endless name":               {[]*controlpb.Update{{Version: v(1), Workers: []*controlpb.Worker{{Identity: strings.Repeat("a", maxIdentity+1)}}}}, "identity is longer than 512 bytes"},
		"too many workers at once":      {[]*controlpb.Update{{Version: v(1), State: state, Workers: many("a", maxWorkers+1)}}, "more than 200000 workers"},
		"too many workers little by little": {[]*controlpb.Update{
			{Version: v(1), State: state, Workers: many("a", maxWorkers)},
			{Version: v(2), Base: v(1), State: state, Workers: many("b", 1)},
		}, "more than 200000 workers"},
		"gone out of order": {[]*controlpb.Update{{Version: v(1), Gone: []string{"b", "b"}}}, `removed worker "b" out of order`},
	} {
		t.Run(name, func(t *testing.T) {
			var a assembly
			var err error
			for _, u := range test.updates {
				require.NoError(t, err)
				_, err = a.add(u)
			}
			require.ErrorContains(t, err, test.want)
		})
	}
}

// The operator removes workers by these numbers, so it must not take a missing one for zero (S26).
func TestMissingAndImpossibleNumbersAreRefused(t *testing.T) {
	large := new(^uint64(0))
	for name, damage := range map[string]func(*controlpb.State, *controlpb.Worker){
		"no session":       func(s *controlpb.State, _ *controlpb.Worker) { s.Session = nil },
		"no waiting jobs":  func(s *controlpb.State, _ *controlpb.Worker) { s.Waiting = nil },
		"no buffered jobs": func(s *controlpb.State, _ *controlpb.Worker) { s.Buffered = nil },
		"no running jobs":  func(s *controlpb.State, _ *controlpb.Worker) { s.Running = nil },
		"no held jobs":     func(_ *controlpb.State, w *controlpb.Worker) { w.InFlight = nil },
		"no certainty":     func(_ *controlpb.State, w *controlpb.Worker) { w.Uncertain = nil },
		"too many jobs":    func(s *controlpb.State, _ *controlpb.Worker) { s.Waiting = large },
		"too many held":    func(_ *controlpb.State, w *controlpb.Worker) { w.InFlight = large },
		"too great an age": func(s *controlpb.State, _ *controlpb.Worker) { s.OldestAgeMs = large },
		"too long a job":   func(s *controlpb.State, _ *controlpb.Worker) { s.JobTimeUs = large },
		"a negative rate":  func(s *controlpb.State, _ *controlpb.Worker) { s.ArrivalRate = new(-1.0) },
		"an infinite rate": func(s *controlpb.State, _ *controlpb.Worker) { s.ServiceRate = new(math.Inf(1)) },
		"not a number":     func(s *controlpb.State, _ *controlpb.Worker) { s.StartsPerSecond = new(math.NaN()) },
	} {
		state, worker := encodeState(&Snapshot{}), encodeWorker(&Worker{Identity: "a"})
		update := &controlpb.Update{Version: new(uint64(1)), State: state, Workers: []*controlpb.Worker{worker}}
		_, err := new(assembly).add(update)
		require.NoError(t, err)
		damage(state, worker)
		_, err = new(assembly).add(update)
		require.Error(t, err, name)
	}
}

func BenchmarkSnapshotOf10000Workers(b *testing.B) {
	s := manyWorkers(10_000)
	bytes := 0
	for b.Loop() {
		d := diff(nil, s)
		bytes = 0
		for u := range d.updates(1, 0) {
			raw, err := proto.Marshal(u)
			if err != nil {
				b.Fatal(err)
			}
			bytes += len(raw)
		}
	}
	b.ReportMetric(float64(bytes), "wire-bytes")
}

// One worker in ten has another job.
func BenchmarkDeltaOf10000Workers(b *testing.B) {
	from, to := manyWorkers(10_000), manyWorkers(10_000)
	for i := 0; i < len(to.Workers); i += 10 {
		to.Workers[i].RunningID = "another"
	}
	bytes := 0
	for b.Loop() {
		d := diff(from, to)
		bytes = 0
		for u := range d.updates(2, 1) {
			raw, err := proto.Marshal(u)
			if err != nil {
				b.Fatal(err)
			}
			bytes += len(raw)
		}
	}
	b.ReportMetric(float64(bytes), "wire-bytes")
}
