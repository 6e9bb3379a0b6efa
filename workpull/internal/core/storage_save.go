package core

import "slices"

// The queue stores a job's progress, so that attempts, backoff and dead letters outlive the
// controller. A job does not wait for that write. A requeue without a charge writes nothing, so
// interruptions and deaths are stored with the next charge.

// markUnsaved notes that the queue has to store the job's progress.
func (s *storage) markUnsaved(j *Job) {
	if s.queue.complete && !j.unsaved {
		j.unsaved, s.savesMarked = true, s.savesMarked+1
		s.pending.saves = append(s.pending.saves, j)
	}
}

// saveFirst has the queue store all pending progress before the next commit.
func (s *storage) saveFirst() { s.savesFirst = s.savesMarked }

// countStoredSaves must be called when the queue has all the saves that takeSaves has removed.
func (s *storage) countStoredSaves() { s.savesStored = s.savesMarked - uint64(len(s.pending.saves)) }

// beginSave begins to store the unsaved progress, and reports whether it did. Saves take turns with commits, if one is pending.
func (s *storage) beginSave(commit bool) bool {
	if len(s.pending.saves) == 0 || !s.lastWasCommit && commit && s.savesStored >= s.savesFirst {
		return false
	}
	s.lastWasCommit = false
	jobs := s.takeSaves()
	if len(jobs) == 0 {
		s.countStoredSaves()
		return false
	}
	o := s.newOperation()
	for _, j := range jobs {
		o.Saves = append(o.Saves, SavedProgress{ID: j.ID, Progress: j.progress()})
	}
	s.underWay = write{o, batch{saves: jobs}}
	s.out.add(Effect{Kind: Save, Session: s.session, Operation: o})
	return true
}

// maxPagedFailures bounds the paged failures that one save reads and writes again. Each has up to 1 KiB.
const maxPagedFailures = 4096

// takeSaves removes up to maxBatch jobs from the pending saves. It skips those that are confirming or finished.
func (s *storage) takeSaves() (jobs []*Job) {
	paged := 0
	for pending := &s.pending; len(pending.saves) > 0 && len(jobs) < maxBatch && paged < maxPagedFailures; pending.saves = pending.saves[1:] {
		j := pending.saves[0]
		if j.unsaved && j.state != jobConfirming && j.state != jobFinished {
			jobs = append(jobs, j)
		}
		j.unsaved = false
		if t := j.readRuns(); t.paged || t.pagedAtEnd {
			paged += min(j.charged(), maxHistory)
		}
	}
	return jobs
}

// beginSaveStarts begins to store the starts that count against the rate limit, and the waits.
func (s *storage) beginSaveStarts(starts StoredStarts) {
	s.lastWasCommit = false
	o := s.newOperation()
	starts.Epoch, o.Starts = s.epoch, &starts
	s.underWay = write{operation: o}
	s.out.add(Effect{Kind: Save, Session: s.session, Operation: o})
}

// kept reports whether the queue has the last change of a held job.
func (s *storage) kept(j *Job) bool {
	return !s.queue.durable || !j.unsaved && !j.dropped && j.state != jobConfirming && !slices.Contains(s.underWay.saves, j)
}

// hasDrop reports whether the queue has stored that a job is dropped, although it may not have removed it yet.
func (s *storage) hasDrop(j *Job) bool {
	return j.state == jobFinished || j.state == jobConfirming && s.queue.complete
}

// unsavedIDs does the work of Producer.Unsaved.
func (s *storage) unsavedIDs() (ids []string) {
	for _, j := range slices.Concat(s.underWay.saves, s.pending.saves) {
		ids = append(ids, j.ID)
	}
	for _, j := range slices.Concat(s.underWay.confirms, s.pending.confirms, s.fetch.jobs) {
		if j.dropped && j.state == jobConfirming {
			ids = append(ids, j.ID)
		}
	}
	return ids
}

// abandonWrite forgets the write under way, which must have no change of a job.
func (s *storage) abandonWrite() { s.underWay = write{} }
