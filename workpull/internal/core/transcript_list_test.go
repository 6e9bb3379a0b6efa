package core

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

func (a args) receipt() *Receipt {
	if !a.has("received") && a.options("") == nil {
		return nil
	}
	return &Receipt{Received: a.duration("received", 0), Options: wrap(a.options(""))}
}

func wrap(o *job.Options) *Options {
	if o == nil {
		return nil
	}
	return NewOptions(*o)
}

// options reads those whose names have a prefix. Times count from the start of the wall clock.
func (a args) options(prefix string) *job.Options {
	var o job.Options
	for _, option := range joboption.All() {
		if text := a.str(prefix+option.Field, ""); text != "" {
			o, _ = option.Parse(o, text, time.Unix(0, 0))
		}
	}
	if o.Set = a.num(prefix+"set", 0); o.Tag != "" {
		o.Parent = a.str(prefix+"parent", job.NoParent)
	}
	if o == (job.Options{}) {
		return nil
	}
	return &o
}

// lookup shows jobs as JSON, with the minutes and seconds of their times.
func (s *producerScript) lookup(a args) string {
	var b strings.Builder
	for _, id := range a.keys() {
		text := []byte(id + " is unknown")
		if info, ok := s.p.Lookup(s.now, id); ok {
			text, _ = json.Marshal(info)
		}
		fmt.Fprintln(&b, strings.NewReplacer(`"`, "", ",", " ", "0001-01-01T00:", "", "1970-01-01T00:", "", "Z", "").Replace(string(text)))
	}
	return b.String()
}

func (s *producerScript) list(a args) string {
	in := Span{After: a.num("after", 0), Last: a.num("last", s.p.All().Last)}
	found, rest := s.p.List(in, &job.Filter{State: job.State(a.str("state", "")), Prefix: a.str("prefix", ""), Group: a.str("group", "")}, int(a.num("limit", 100)))
	var b strings.Builder
	for _, j := range found {
		fmt.Fprintf(&b, "%d:%s %s\n", j.StoreSequence, j.ID, j.Phase())
	}
	if rest.After < rest.Last {
		fmt.Fprintf(&b, "more: after=%d last=%d\n", rest.After, rest.Last)
	}
	return b.String()
}

func TestAListExaminesABoundedNumberOfJobs(t *testing.T) {
	p := newRig(t, ProducerConfig{}, 0, 0).p
	for range MaxExamined + 1 {
		p.storage.cursor++
		p.held.add(&Job{ID: strconv.FormatUint(p.storage.cursor, 10), StoreSequence: p.storage.cursor})
	}
	if found, rest := p.List(p.All(), &job.Filter{State: job.Dead}, 1); len(found) > 0 || rest != (Span{After: MaxExamined, Last: MaxExamined + 1}) {
		t.Errorf("found %d jobs, and %+v is left", len(found), rest)
	}
}
