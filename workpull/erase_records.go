package workpull

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// ErasureKey is the key of a record that gets a new value whenever jobs are erased. A queue whose files keep deleted bytes
// for a while must remove them before its next backup.
const ErasureKey = "z"

// erasure waits for the commits that store it. Only those change it.
type erasure struct {
	rest    ended.Erasure
	members []erasedJob
	stored  atomic.Bool
}

// store returns when the queue has removed the rows of some jobs. Commits carry that out, so that it meets no sweep.
func (e *eraser) store(ctx context.Context, all []erasedJob) (err error) {
	if err := e.eraseReasons(ctx, all); err != nil {
		return err
	}
	own, traces := new(erasure), make([]ended.Trace, len(all))
	for i, j := range all {
		if traces[i] = j.Trace; j.member != 0 && j.set.Tag != "" {
			own.members = append(own.members, j)
		}
	}
	if own.rest, err = e.records.Locate(ctx, traces); err != nil {
		return err
	}
	e.records.erasures.add(own)
	err = orderUntil(ctx, e.producer, func(p *core.Producer, now time.Duration) (over bool) {
		if over = own.stored.Load() || recordsOf(p) != e.records; !over {
			p.Tidy(now)
		}
		return over
	})
	if err == nil && !own.stored.Load() {
		err = errors.New("the controller has loaded its queue again")
	}
	return err
}

// eraseReasons returns when no stored periodic entry has the error of one of some jobs.
func (e *eraser) eraseReasons(ctx context.Context, all []erasedJob) error {
	entries, err := query(ctx, e.producer, func(p *core.Producer, _ time.Duration) (map[string]string, error) {
		entries := map[string]string{}
		for _, j := range all {
			if name := p.EntryWithReasonOf(j.ID); name != "" {
				entries[name] = j.ID
			}
		}
		return entries, nil
	})
	for name, id := range entries {
		err = errors.Join(err, changeEntry(ctx, e.producer, "change", name, func(p *core.Producer, now time.Duration) error {
			p.EraseReason(now, id)
			return nil
		}))
	}
	return err
}

// erasures are stored in the order of their arrival.
type erasures struct {
	mu      sync.Mutex
	waiting []*erasure
}

func (all *erasures) add(e *erasure) {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.waiting = append(all.waiting, e)
}

// first returns the oldest erasure that is not stored, or nil.
func (all *erasures) first() *erasure {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.waiting = slices.DeleteFunc(all.waiting, func(e *erasure) bool { return e.stored.Load() }); len(all.waiting) == 0 {
		return nil
	}
	return all.waiting[0]
}

// erasedMembers is how many outcomes one commit erases.
const erasedMembers = 64

// planErasure adds a part of the oldest erasure to a commit, and returns a function to call once the queue has stored that.
func (q queueClient) planErasure(ctx context.Context, records *endedRecords, w *recordWriter, changes *ended.Changes) (stored func(), err error) {
	e := records.erasures.first()
	if e == nil {
		return func() {}, nil
	}
	rest, members := e.rest, e.members
	// The outcomes go first. Without its summary, nothing would lead to the result that a set has left behind.
	for ; len(members) > 0 && len(e.members)-len(members) < erasedMembers && err == nil; members = members[1:] {
		err = q.eraseMember(ctx, w, &members[0])
	}
	if len(members) == 0 && err == nil {
		rest, err = records.Erase(ctx, changes, rest)
	}
	w.add(Record{Key: ErasureKey, Value: binary.AppendVarint(nil, time.Now().UnixNano())}, nil)
	return func() {
		e.rest, e.members = rest, members
		e.stored.Store(rest.Done() && len(members) == 0)
	}, err
}

// eraseMember replaces the outcome of a job in its set, and removes its result.
func (q queueClient) eraseMember(ctx context.Context, w *recordWriter, j *erasedJob) error {
	outcomes, results := memberKeys(j.set)
	key := withNumber(outcomes, j.member)
	w.remove(withNumber(results, j.member))
	page, _, err := readRecords(ctx, q.store, key, key+"\x00", 1)
	if err != nil || len(page) == 0 {
		return err
	}
	var o storedOutcome
	if o.decode(page[0].Value) != nil || slices.ContainsFunc(w.sweeps, func(s Sweep) bool { return s.From <= key && key < s.To }) {
		w.remove(key)
		return nil
	}
	w.add(Record{Key: key, Value: (&ended.Record{Info: o.Info, Sequence: j.member}).Erased().AppendSummary(nil)}, nil)
	return nil
}

// members erases the selected outcomes of sets. A set can keep them for longer than the history keeps their summaries.
func (e *eraser) members(ctx context.Context, f job.Filter) (next string, _ error) {
	after, err := base64.RawURLEncoding.DecodeString(f.After)
	if err != nil {
		return "", &job.FilterError{Problem: fmt.Sprintf("after is %.80q", f.After), Wanted: "the field next of the previous answer"}
	}
	var all []erasedJob
	prefix, began := "", time.Now()
	if f.Tag != "" {
		prefix = f.Tag + "\x00"
	}
	for _, letter := range []string{firstOutcomeRecord, outcomeRecord} {
		for from, more := max(string(after), letter+prefix), true; more && (f.State.Finished() || f.State == job.All); {
			var page []Record
			if page, more, err = readRecords(ctx, e.spec.store, from, letter+prefix+"\xff", OutcomesBytes); err != nil {
				return "", err
			}
			for _, r := range page {
				if len(all) == f.Limit || time.Since(began) > scanTime {
					return base64.RawURLEncoding.EncodeToString([]byte(r.Key)), e.erase(ctx, all)
				}
				if j, selected := selectedMember(r, &f); selected {
					all = append(all, j)
				}
				from = r.Key + "\x00"
			}
		}
	}
	return "", e.erase(ctx, all)
}

func selectedMember(r Record, f *job.Filter) (j erasedJob, selected bool) {
	var o storedOutcome
	tag, numbers, _ := strings.Cut(r.Key[1:], "\x00")
	if len(numbers) < 8 || o.decode(r.Value) != nil || o.Detail == job.Erased || !f.Matches(&o.Info) {
		return j, false
	}
	j.set.Tag, j.member = tag, lastNumber(numbers)
	if len(numbers) > 8 {
		j.set.Number = lastNumber(numbers[:len(numbers)-8])
	}
	j.Trace = ended.Trace{ID: o.ID, Sequence: j.member, Accepted: o.Accepted, Finished: true, HasRuns: true}
	return j, true
}
