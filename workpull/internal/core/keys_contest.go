package core

import (
	"container/heap"
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/job"
)

// contest has the jobs of a key that has several, which are its rivals.
type contest struct {
	key       string
	all       linkedList[*rival] // the dead ones first, and then the others as they were accepted or redriven
	due       dueHeap            // those that wait in the backlog, or for the key
	running   []*rival           // more than one only if workers that were given up have returned
	adoptable int                // how many are loaded, and wait
	holder    *Job               // the latest to have had the key's place in the backlog
	changed   []*rival           // since it was last settled
}

// work has the rivals with one kind and group. A confirmed one ends the earlier ones.
type work struct {
	workName
	all linkedList[*workRival] // the oldest first
}

type workName struct {
	contest     *contest
	kind, group string
}

// class has the rivals of a work that also have one set, and wait for one tag. Only these replace each other.
type class struct {
	className
	unfinished []*rival // the oldest first; they are few once the contest is settled
	size       int      // with the dead ones
}

type className struct {
	work       *work
	tag, after string
	set        uint64
}

// rival is a job in a contest.
type rival struct {
	*Job
	class    *class
	node     listNode[*rival]
	workNode listNode[*workRival]
	dueIndex int  // -1 if it is not among the due ones
	demoted  bool // it is blocked, and has had to leave the backlog for that
}

// rivalBytes is about the memory of a rival, with its share of the above.
const rivalBytes = 512

func (r *rival) listNode() *listNode[*rival] { return &r.node }

// workRival is a rival in the list of its work.
type workRival rival

func (r *workRival) listNode() *listNode[*workRival] { return &r.workNode }

// periodic reports whether the jobs are the runs of an entry. These have one class, whatever their options are.
func (c *contest) periodic() bool { return strings.HasPrefix(c.key, job.PeriodicKeyPrefix) }

func (c *contest) workName(o *job.Options) workName {
	if c.periodic() {
		return workName{contest: c}
	}
	return workName{c, o.Kind, o.Group}
}

func (w *work) className(o *job.Options) className {
	if w.contest.periodic() {
		return className{work: w}
	}
	return className{w, o.Tag, o.After, o.Set}
}

func (r *rival) contest() *contest { return r.class.work.contest }

// covers reports whether a job can do the work of an earlier one.
func (r *rival) covers(earlier *rival) bool {
	return r.class == earlier.class && !r.canceled && (r.contest().periodic() || outlasts(r.expiry(jobWaiting), earlier.expiry(jobWaiting)))
}

// outlasts reports whether an expiry is not before another. Zero is never.
func outlasts(expiry, other wallTime) bool { return expiry == 0 || other != 0 && other <= expiry }

// change moves a rival to the lists for its next state.
func (r *rival) change(from, to jobState) {
	c, like := r.contest(), r.class
	due := func(s jobState) bool { return s == jobWaiting || s == jobBlocked }
	if r.setDue(due(to)); r.loaded && due(from) != due(to) {
		c.adoptable += sign(due(to))
	}
	r.demoted = from == jobWaiting && to == jobBlocked
	if from == jobDispatched {
		c.running = slices.DeleteFunc(c.running, func(other *rival) bool { return other == r })
	}
	if to == jobDispatched {
		c.running = append(c.running, r)
	}
	if from == jobDead || to == jobDead {
		c.all.move(r, to == jobDead)
	}
	at := len(like.unfinished)
	for at > 0 && like.unfinished[at-1].StoreSequence >= r.StoreSequence {
		at--
	}
	switch was, is := from != jobStored && from < jobDead, to < jobDead; {
	case is && !was:
		like.unfinished = slices.Insert(like.unfinished, at, r)
	case was && !is:
		like.unfinished = slices.Delete(like.unfinished, at, at+1)
	}
}

// setDue adds a rival to the due ones, or removes it. It may be there already, or not.
func (r *rival) setDue(due bool) {
	switch h := &r.contest().due; {
	case due && r.dueIndex < 0:
		heap.Push(h, r)
	case !due && r.dueIndex >= 0:
		heap.Remove(h, r.dueIndex)
	}
}

func (c *contest) passTo(holder *Job) { c.holder = holder }

// firstDue returns the oldest due rival but one, or nil.
func (c *contest) firstDue(but *rival) (first *rival) {
	for _, r := range c.due[:min(3, len(c.due))] { // the root and its children
		if r != but && (first == nil || r.StoreSequence < first.StoreSequence) {
			first = r
		}
	}
	return first
}

// check recounts the lists.
func (c *contest) check() error {
	running, adoptable, due, unfinished := 0, 0, 0, false
	for r := c.all.head; r != nil; r = r.node.next {
		if r.state == jobDispatched {
			running++
		}
		if r.mayBeAdopted() {
			adoptable++
		}
		if r.dueIndex >= 0 {
			due++
		}
		dead := r.state == jobDead
		if dead && unfinished || dead == slices.Contains(r.class.unfinished, r) || r.dueIndex >= 0 && c.due[r.dueIndex] != r {
			return fmt.Errorf("job %s is not in its place among the jobs of the key %q", r.ID, c.key)
		}
		unfinished = !dead
	}
	if running != len(c.running) || adoptable != c.adoptable || due != len(c.due) {
		return fmt.Errorf("the key %q lists %d running, %d adoptable and %d due jobs, counted %d, %d and %d", c.key, len(c.running), c.adoptable, len(c.due), running, adoptable, due)
	}
	return nil
}

// dueHeap has rivals by their store sequences, the oldest first.
type dueHeap []*rival

func (h dueHeap) Len() int { return len(h) }

func (h dueHeap) Less(i, j int) bool { return h[i].StoreSequence < h[j].StoreSequence }

func (h dueHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].dueIndex, h[j].dueIndex = i, j
}

// Push implements heap.Interface.
func (h *dueHeap) Push(x any) {
	r := x.(*rival)
	r.dueIndex, *h = len(*h), append(*h, r)
}

// Pop implements heap.Interface.
func (h *dueHeap) Pop() any {
	last := len(*h) - 1
	r := (*h)[last]
	r.dueIndex, *h = -1, slices.Delete(*h, last, last+1)
	return r
}
