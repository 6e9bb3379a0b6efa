package core

import (
	"fmt"
	"iter"
	"slices"

	"github.com/workpull/operator/internal/idindex"
)

// keys has the jobs that contend for each unique key: those that have one, and are neither dead nor ending.
//
// The job that was stored last is the key's newest, and the others are its elders. An elder stays only while it may be
// running, so most keys have none.
type keys struct {
	newest    idindex.Index[*keyedJob]
	elders    map[string][]*Job // the oldest first
	unsettled []string          // keys whose jobs have changed while they had elders
}

// keyedJob is a job that is found by its unique key.
type keyedJob Job

// Key implements idindex.Keyed.
func (j *keyedJob) Key() string { return (*Job)(j).uniqueKey() }

// contending has a bit for each state in which a job contends for its key.
const contending = 1<<jobScheduled | 1<<jobBlocked | 1<<jobWaiting | 1<<jobDispatched | 1<<jobDelayed

// newestOf returns the newest job of a key, or nil.
func (ks *keys) newestOf(key string) *Job { return (*Job)(ks.newest.Get(key)) }

// contenders returns a new list of the jobs of a key, the oldest first.
func (ks *keys) contenders(key string) []*Job {
	if newest := ks.newestOf(key); newest != nil {
		return append(slices.Clone(ks.elders[key]), newest)
	}
	return nil
}

// follow is called before a job with a unique key changes to the state to.
func (ks *keys) follow(j *Job, to jobState) {
	key := j.uniqueKey()
	elders := ks.elders[key]
	contested := len(elders) > 0
	was, is := 1<<j.state&contending != 0, 1<<to&contending != 0
	if j.loaded && was && to != jobWaiting && to != jobBlocked {
		supersede(elders, j)
	}
	switch {
	case is && !was:
		elders = ks.join(elders, j)
	case was && !is:
		elders = ks.leave(elders, j)
	}
	switch {
	case len(elders) > 0 && ks.elders == nil:
		ks.elders = map[string][]*Job{key: elders}
	case len(elders) > 0:
		ks.elders[key] = elders
	case contested:
		delete(ks.elders, key)
	default:
		return
	}
	ks.unsettled = append(ks.unsettled, key)
}

// supersede marks the elders of a loaded job that has run or ends. The job may have replaced them before the restart,
// so they must not take its place.
func supersede(elders []*Job, j *Job) {
	for _, elder := range elders {
		if elder.StoreSequence < j.StoreSequence && elder.state != jobDispatched {
			elder.markSuperseded()
		}
	}
}

// join adds a contender, and returns the key's elders. A redriven job can be older than others.
func (ks *keys) join(elders []*Job, j *Job) []*Job {
	elder := ks.newestOf(j.uniqueKey())
	if elder != nil && elder.StoreSequence > j.StoreSequence {
		elder = j
	} else {
		ks.newest.Put((*keyedJob)(j))
	}
	if elder == nil {
		return elders
	}
	at := len(elders)
	for at > 0 && elders[at-1].StoreSequence > elder.StoreSequence {
		at--
	}
	return slices.Insert(elders, at, elder)
}

// leave removes a contender, and returns the key's elders.
func (ks *keys) leave(elders []*Job, j *Job) []*Job {
	switch at, last := slices.Index(elders, j), len(elders)-1; {
	case at >= 0:
		return slices.Delete(elders, at, at+1)
	case last >= 0:
		ks.newest.Put((*keyedJob)(elders[last]))
		return slices.Delete(elders, last, last+1)
	}
	ks.newest.Delete(j.uniqueKey())
	return nil
}

// unsettleAll makes takeUnsettled return each key that has elders, in the order of the keys.
func (ks *keys) unsettleAll() {
	for key := range ks.elders {
		ks.unsettled = append(ks.unsettled, key)
	}
	slices.Sort(ks.unsettled)
}

// takeUnsettled removes and returns a key whose jobs have changed, or "".
func (ks *keys) takeUnsettled() (key string) {
	if last := len(ks.unsettled) - 1; last >= 0 {
		key, ks.unsettled = ks.unsettled[last], ks.unsettled[:last]
	}
	return key
}

// check verifies that the keys have exactly the contending jobs, in order.
func (ks *keys) check(jobs iter.Seq[*Job]) error {
	listed := ks.newest.Len()
	for _, elders := range ks.elders {
		listed += len(elders)
	}
	for j := range jobs {
		key := j.uniqueKey()
		if key == "" || 1<<j.state&contending == 0 {
			continue
		}
		newest := ks.newestOf(key)
		if listed--; newest == nil || j != newest && (!slices.Contains(ks.elders[key], j) || j.StoreSequence > newest.StoreSequence) {
			return fmt.Errorf("job %s is not in its place among the jobs of the key %q", j.ID, key)
		}
	}
	if listed != 0 {
		return fmt.Errorf("the keys have %d jobs that do not contend", listed)
	}
	return nil
}
