package ended

import (
	"cmp"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// Queues store these fields, so their numbers must never change.

// AppendSummary appends the encoded summary, which begins with a line feed. It lacks the digest, which the queue has.
func (r *Record) AppendSummary(to []byte) []byte {
	if r.Detail == job.Erased {
		r = r.Erased()
	}
	f, rare := fields{data: to}, r.Options
	var options []byte
	rare.Kind, rare.Group, rare.Tag, rare.Set, rare.UniqueKey, rare.Source = "", "", "", 0, "", ""
	if rare != (job.Options{}) {
		options, _ = joboption.Encode(rare) // the queue has stored them in the same way
	}
	r.summary(&f, new(r.State == job.Dropped), &options)
	for i := range r.Failures {
		var one fields
		failure(&one, &r.Failures[i], r.Confirmed)
		f.bytes(failuresField, &one.data)
	}
	f.time(dueField, &r.Due, r.Confirmed)
	f.flag(hasRunsField, &r.HasRuns)
	return f.data
}

// AppendOutcome is AppendSummary for the job's set, whose room it would otherwise fill. It keeps only the last failure.
func (r *Record) AppendOutcome(to []byte) []byte {
	short := *r
	short.Failures = r.Failures[max(0, len(r.Failures)-1):]
	return short.AppendSummary(to)
}

// DecodeSummary replaces the record by one that AppendSummary has encoded. The record does not refer to the data.
func (r *Record) DecodeSummary(data []byte) error { return r.decode(data, false) }

// Clone returns a copy that does not refer to the block of a search.
func (r *Record) Clone() *Record {
	clone := new(Record)
	_ = clone.DecodeSummary(r.AppendSummary(nil)) // it was just encoded
	return clone
}

func (r *Record) decode(data []byte, shares bool) (err error) {
	f, dropped := fields{data: data, reads: true, shares: shares}, false
	var options []byte
	*r = Record{Info: job.Info{State: job.Confirmed}}
	if r.summary(&f, &dropped, &options); dropped {
		r.State = job.Dropped
	}
	if common := r.Options; len(options) > 0 {
		r.Options, err = joboption.Decode(options)
		r.Kind, r.Group, r.Tag, r.Set, r.UniqueKey, r.Source = common.Kind, common.Group, common.Tag, common.Set, common.UniqueKey, common.Source
	}
	for i, data := range f.messages(failuresField) {
		one := reader(data)
		r.Failures = append(r.Failures, job.Failure{})
		failure(one, &r.Failures[i], r.Confirmed)
		err = cmp.Or(err, one.err())
	}
	f.time(dueField, &r.Due, r.Confirmed)
	f.flag(hasRunsField, &r.HasRuns)
	r.Ended = r.Confirmed
	r.SetFailures(r.Failures)
	return cmp.Or(err, f.err())
}

// idOf returns the id with which an encoded summary, result or body begins.
func idOf(data []byte) (id []byte) {
	reader(data).bytes(1, &id)
	return id
}

const failuresField, dueField, hasRunsField = 26, 27, 28

func (r *Record) summary(f *fields, dropped *bool, options *[]byte) {
	f.text(1, &r.ID)
	f.number(2, &r.Sequence)
	var second int
	if !f.reads {
		second = int(r.Confirmed.Unix())
	}
	f.count(3, &second)
	f.time(4, &r.Confirmed, time.Unix(int64(second), 0))
	f.time(5, &r.Accepted, r.Confirmed)
	f.time(6, &r.Received, r.Confirmed)
	f.time(7, &r.Started, r.Confirmed)
	f.count(8, &r.Attempt)
	f.flag(9, &r.HasResult)
	f.text(10, &r.Kind)
	f.text(11, &r.Lane)
	f.text(12, &r.Group)
	f.text(13, &r.Pod)
	f.text(14, &r.Revision)
	f.text(15, &r.Worker)
	f.text(16, &r.Tag)
	f.number(17, &r.Set)
	f.text(18, &r.UniqueKey)
	f.text(19, &r.Source)
	f.bytes(20, options)
	f.flag(21, dropped)
	f.text(22, (*string)(&r.Detail))
	f.text(23, &r.ReplacedBy)
	f.text(24, &r.ResultError)
	f.count(25, &r.Interruptions)
}

func failure(f *fields, of *job.Failure, end time.Time) {
	f.count(1, &of.Attempt)
	f.time(2, &of.Time, end)
	f.time(3, &of.Started, end)
	f.text(4, &of.Pod)
	f.text(5, &of.Worker)
	f.text(6, &of.Reason)
	f.text(7, &of.Revision)
}

// SetFailures gives the record the last of its job's failures. A dropped job also gets the reason of the latest, and
// its run if there was none after it.
func (r *Record) SetFailures(failures []job.Failure) {
	if r.Failures = failures[max(0, len(failures)-job.MaxFailures):]; len(failures) == 0 || r.State != job.Dropped {
		return
	}
	last := &failures[len(failures)-1]
	if r.Reason = last.Reason; r.Worker == "" {
		r.Worker, r.Pod, r.Revision, r.Started = last.Worker, last.Pod, last.Revision, last.Started
	}
}
