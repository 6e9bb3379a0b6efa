package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/internal/crash"
	"github.com/workpull/operator/workpull"
)

// optionsOf returns the options of a job. Two of three jobs have a time-out, which no test reaches. Where
// workers end with their producer, one in eight has all other options too. Its times are up to several lives ahead.
func (d *dispatcher) optionsOf(id string) job.Options {
	dice := diceOf(id)
	o := job.Options{Timeout: job.Duration(dice%3) * job.Duration(24*time.Hour)}
	if !d.cancels || dice/64%8 != 0 {
		return o
	}
	o.RunAt = time.Now().Add(time.Duration(dice/512%600) * time.Millisecond)
	o.Deadline, o.MaxAttempts, o.Priority = o.RunAt.Add(24*time.Hour), 1+int(dice%7), job.High
	o.Group = fmt.Sprint("tenant-ü", dice%11)
	if dice%5 == 0 {
		o.Deadline, o.Priority = o.RunAt.Add(10*time.Millisecond), job.Low
		d.book.Write(crash.Canceling, id)
	}
	o.RunAt, o.Deadline = o.RunAt.UTC(), o.Deadline.UTC()
	return o
}

// produce returns a job whose payload repeats its id and its options, for check.
func (d *dispatcher) produce(request *workpull.RequestNext, id string) (*workpull.Produced, error) {
	options := d.optionsOf(id)
	text, err := joboption.Encode(options)
	if err != nil {
		return nil, err
	}
	produced, err := workpull.NewProduced(request, id, wrapperspb.String(id+" "+string(text)))
	if err != nil {
		return nil, err
	}
	return produced.WithOptions(options)
}

// check compares a job that starts with its payload.
func (w *worker) check(ctx context.Context, d *workpull.Delivery) error {
	payload, _ := d.Payload().(*wrapperspb.StringValue)
	id, text, _ := strings.Cut(payload.GetValue(), " ")
	want, err := joboption.Decode([]byte(text))
	var timeout time.Duration
	if deadline, ok := d.Deadline(); ok {
		timeout = time.Until(deadline).Round(time.Hour)
	}
	switch {
	case id != d.MessageID() || err != nil:
		return errors.New("its payload is another's")
	case timeout != time.Duration(want.Timeout):
		return errors.New("its time-out is lost or another's")
	case want.RunAt.IsZero():
		return nil
	case time.Now().Before(want.RunAt):
		return errors.New("it runs early")
	case w.spawned.After(want.Deadline):
		return errors.New("it was dispatched after its deadline")
	}
	held, err := workpull.Lookup(ctx, w.producer, id)
	if err == nil && held.Options != want {
		return fmt.Errorf("it has the options %+v, wanted %+v", held.Options, want)
	}
	return err
}
