package core

import (
	"cmp"
	"slices"
)

// timedJob is a job with its run-at time or its deadline.
type timedJob struct {
	at  wallTime
	job *Job
}

// timetable orders the scheduled jobs by run-at time, and then by store sequence. It is a treap: a search tree
// that random weights keep shallow. A job's prev and next are its children, so the tree takes no memory of its own.
type timetable struct {
	root, first *Job
	length      int
}

func dueBefore(a, b *Job) bool {
	return a.runAt() < b.runAt() || a.runAt() == b.runAt() && a.StoreSequence < b.StoreSequence
}

// heavier reports whether a belongs nearer to the root than b.
func heavier(a, b *Job) bool { return scramble(a.StoreSequence) > scramble(b.StoreSequence) }

// link returns the pointer in the tree that points to j. If j is not in the tree, it returns the pointer at which j
// belongs.
func (t *timetable) link(j *Job) **Job {
	link := &t.root
	for *link != nil && heavier(*link, j) {
		if dueBefore(j, *link) {
			link = &(*link).prev
		} else {
			link = &(*link).next
		}
	}
	return link
}

func (t *timetable) add(j *Job) {
	link := t.link(j)
	j.prev, j.next = splitTree(*link, j)
	*link = j
	t.length++
	if t.first == nil || dueBefore(j, t.first) {
		t.first = j
	}
}

// addAll adds many jobs. It sorts them first, so that each insertion follows nearly the same path as the one before,
// which is still in the processor's cache.
func (t *timetable) addAll(jobs []timedJob) {
	slices.SortFunc(jobs, func(a, b timedJob) int { return cmp.Compare(a.at, b.at) })
	for _, e := range jobs {
		t.add(e.job)
	}
}

func (t *timetable) remove(j *Job) {
	*t.link(j) = joinTrees(j.prev, j.next)
	j.prev, j.next = nil, nil
	t.length--
	for t.first = t.root; t.first != nil && t.first.prev != nil; {
		t.first = t.first.prev
	}
}

// splitTree returns the jobs of a tree that are due before j, and the others.
func splitTree(root, j *Job) (before, after *Job) {
	switch {
	case root == nil:
		return nil, nil
	case dueBefore(root, j):
		root.next, after = splitTree(root.next, j)
		return root, after
	}
	before, root.prev = splitTree(root.prev, j)
	return before, root
}

// joinTrees undoes splitTree.
func joinTrees(before, after *Job) *Job {
	switch {
	case before == nil:
		return after
	case after == nil:
		return before
	case heavier(before, after):
		before.next = joinTrees(before.next, after)
		return before
	}
	after.prev = joinTrees(before, after.prev)
	return after
}
