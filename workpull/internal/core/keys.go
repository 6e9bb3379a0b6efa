package core

import (
	"fmt"
	"iter"

	"github.com/workpull/operator/internal/idindex"
)

// keys has the unfinished and the dead jobs of each unique key.
//
// Most keys have one job, which costs a place in an index. A key with more has a contest, until it is settled with one.
type keys struct {
	single    idindex.Index[*keyedJob]
	contests  map[string]*contest
	rivals    map[*Job]*rival // the jobs of all contests
	works     map[workName]*work
	classes   map[className]*class
	unsettled []*contest // those whose jobs have changed
}

// keyedJob is a job that is found by its unique key.
type keyedJob Job

// Key implements idindex.Keyed.
func (j *keyedJob) Key() string { return (*Job)(j).uniqueKey() }

// contends reports whether the keys have a job in this state.
func (s jobState) contends() bool { return s > jobStored && s <= jobDead }

// used reports whether a key has an unfinished or a dead job.
func (ks *keys) used(key string) bool { return ks.contests[key] != nil || ks.single.Get(key) != nil }

// unfinished yields the unfinished jobs of a key, the latest to be accepted or redriven first. The caller may end them.
func (ks *keys) unfinished(key string) iter.Seq[*Job] {
	return func(yield func(*Job) bool) {
		if j := (*Job)(ks.single.Get(key)); j != nil && j.state != jobDead {
			yield(j)
		} else if c := ks.contests[key]; c != nil {
			for r := c.all.tail; r != nil && r.state != jobDead; {
				j := r.Job
				if r = r.node.prev; !yield(j) {
					return
				}
			}
		}
	}
}

// follow is called before a job with a unique key changes to the state to.
func (ks *keys) follow(j *Job, to jobState) {
	if !j.state.contends() && !to.contends() {
		return
	}
	r := ks.rivals[j]
	if j.state == jobStored {
		r = ks.enter(j)
	}
	switch {
	case r != nil:
		r.change(j.state, to)
		if ks.touch(r); !to.contends() {
			ks.leave(r)
		}
	case !to.contends():
		ks.single.Delete(j.uniqueKey())
	}
}

// enter adds the newest job of its key. It returns nil if that is the only one.
func (ks *keys) enter(j *Job) *rival {
	key := j.uniqueKey()
	c := ks.contests[key]
	if c != nil {
		return ks.add(c, j)
	}
	first := (*Job)(ks.single.Get(key))
	if first == nil {
		ks.single.Put((*keyedJob)(j))
		return nil
	}
	if ks.contests == nil {
		ks.contests, ks.rivals, ks.works, ks.classes = map[string]*contest{}, map[*Job]*rival{}, map[workName]*work{}, map[className]*class{}
	}
	c = &contest{key: key, holder: first}
	ks.contests[key] = c
	ks.single.Delete(key)
	r := ks.add(c, first)
	r.change(jobStored, first.state)
	ks.touch(r)
	return ks.add(c, j)
}

// add makes a job the newest rival of a contest. The caller must then give it its state.
func (ks *keys) add(c *contest, j *Job) *rival {
	o := j.receipt.options()
	inWork := c.workName(o)
	w := ks.works[inWork]
	if w == nil {
		w = &work{workName: inWork}
		ks.works[inWork] = w
	}
	inClass := w.className(o)
	like := ks.classes[inClass]
	if like == nil {
		like = &class{className: inClass}
		ks.classes[inClass] = like
	}
	r := &rival{Job: j, class: like, dueIndex: -1}
	ks.rivals[j] = r
	c.all.put(r, false)
	w.all.put((*workRival)(r), false)
	like.size++
	return r
}

// leave undoes add.
func (ks *keys) leave(r *rival) {
	like, w := r.class, r.class.work
	delete(ks.rivals, r.Job)
	w.contest.all.remove(r)
	if w.all.remove((*workRival)(r)); w.all.empty() {
		delete(ks.works, w.workName)
	}
	if like.size--; like.size == 0 {
		delete(ks.classes, like.className)
	}
}

// touch notes that a rival has changed.
func (ks *keys) touch(r *rival) {
	c := r.contest()
	if len(c.changed) == 0 {
		ks.unsettled = append(ks.unsettled, c)
	}
	c.changed = append(c.changed, r)
}

// noteBlocked is called when a job has begun to wait for its key or for a tag. From one to the other, its state stays.
func (ks *keys) noteBlocked(j *Job) {
	if r := ks.rivals[j]; r != nil {
		r.setDue(true)
		ks.touch(r)
	}
}

// touchAll notes a change of each of some jobs that is a rival.
func (ks *keys) touchAll(jobs []*Job) {
	for i := 0; i < len(jobs) && len(ks.rivals) > 0; i++ {
		if r := ks.rivals[jobs[i]]; r != nil {
			ks.touch(r)
		}
	}
}

// takeUnsettled removes and returns a contest whose jobs have changed, and those jobs. The contest is nil if there is none.
func (ks *keys) takeUnsettled() (c *contest, changed []*rival) {
	if len(ks.unsettled) == 0 {
		return nil, nil
	}
	c, ks.unsettled[0], ks.unsettled = ks.unsettled[0], nil, ks.unsettled[1:]
	changed, c.changed = c.changed, nil
	return c, changed
}

// settled notes which job of a contest is in the backlog, and ends a contest that has at most one job.
func (ks *keys) settled(c *contest) {
	if first := c.firstDue(nil); first != nil && first.state == jobWaiting {
		c.passTo(first.Job)
	}
	if len(c.changed) > 0 || c.all.head != c.all.tail {
		return
	}
	if last := c.all.head; last != nil {
		ks.leave(last)
		ks.single.Put((*keyedJob)(last.Job))
	}
	delete(ks.contests, c.key)
}

// check verifies that the keys have exactly the contending jobs.
func (ks *keys) check(jobs iter.Seq[*Job]) error {
	listed := ks.single.Len() + len(ks.rivals)
	for j := range jobs {
		key := j.uniqueKey()
		if key == "" || !j.state.contends() {
			continue
		}
		r, c := ks.rivals[j], ks.contests[key]
		if listed--; c == nil && (*Job)(ks.single.Get(key)) != j || c != nil && (r == nil || r.contest() != c) {
			return fmt.Errorf("job %s is not among the jobs of the key %q", j.ID, key)
		}
	}
	if listed != 0 || len(ks.classes) > len(ks.rivals) || len(ks.works) > len(ks.classes) {
		return fmt.Errorf("the keys have %d jobs that do not contend, and %d works and %d classes for %d rivals", listed, len(ks.works), len(ks.classes), len(ks.rivals))
	}
	for _, c := range ks.contests {
		if err := c.check(); err != nil {
			return err
		}
	}
	return nil
}
