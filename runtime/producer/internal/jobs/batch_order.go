package jobs

import (
	"errors"
	"fmt"
	"maps"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
)

// refusals has the refusals of a batch's jobs that later jobs of that batch must not overtake. A later job gets the same
// refusal if it has the same lane, group and priority as one that found no room. So does a job that waits for the tag of a
// refused one, because it would run without it. And a job that is sent again must not replace a later one with its unique key.
//
// A nil *refusals stands for a single job.
type refusals struct {
	byKind       map[admission.Kind]error
	byTag, byKey map[string]error
}

func newRefusals() *refusals {
	return &refusals{byKind: map[admission.Kind]error{}, byTag: map[string]error{}, byKey: map[string]error{}}
}

// of returns the refusal that a job gets because of its tag or its unique key, or nil.
func (r *refusals) of(o *job.Options) error {
	if r == nil {
		return nil
	}
	if err := r.byTag[o.After]; err != nil {
		return err
	}
	return r.byKey[o.UniqueKey]
}

// note records that the producer has no room for a job at the moment.
func (r *refusals) note(o *job.Options, err error) {
	if r == nil {
		return
	}
	for _, e := range [...]struct {
		by   map[string]error
		name string
	}{{r.byTag, o.Tag}, {r.byKey, o.UniqueKey}} {
		if e.name != "" && (e.by[e.name] == nil || isNoRoom(e.by[e.name])) { // the other refusals outlast a wait for room
			e.by[e.name] = err
		}
	}
}

// noteInvalid records that a job with a tag can never be accepted as it is.
func (r *refusals) noteInvalid(tag string) {
	if r != nil && tag != "" {
		r.byTag[tag] = refuse(Invalid, fmt.Sprintf("the job waits for the tag %q, and an earlier job of the batch with that tag was refused", tag),
			"this job again, after all jobs with that tag are accepted")
	}
}

// forgetNoRoom lets the jobs that found no room in the backlog try again.
func (r *refusals) forgetNoRoom() {
	clear(r.byKind)
	for _, by := range [...]map[string]error{r.byTag, r.byKey} {
		maps.DeleteFunc(by, func(_ string, err error) bool { return isNoRoom(err) })
	}
}

func isNoRoom(err error) bool { return errors.Is(err, admission.ErrNoRoom) }
