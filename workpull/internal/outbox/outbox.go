// Package outbox sends messages to one peer beside the actor that has them: a
// slow or hung host delays no other host.
//
// Many jobs go in one message. One send is under way at a time. A small one has a
// deadline, and a large one fails only when it makes no progress.
// After a failed send everything that waits is thrown away and the
// bindings concerned are reported: what is lost is asked for again by the
// protocol, and what was overtaken by a failure must not arrive later.
package outbox

import (
	"cmp"
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/growstack"
	"github.com/workpull/operator/workpull/internal/stall"
	"github.com/workpull/operator/workpull/internal/wire"
)

// Limits of one send.
const (
	// DefaultMaxBytes is how much is packed into one send, in bytes; a single
	// larger message goes alone.
	DefaultMaxBytes = 1 << 20
	// DefaultMaxJobs is how many jobs and other messages go in one send.
	DefaultMaxJobs = 512
	// DefaultTimeout is how long a send may make no progress, beside the time for its bytes.
	DefaultTimeout = 2 * time.Second
	// perByte is that time. The other side has to decode the bytes, and a proxy takes them before it passes them on.
	perByte = time.Microsecond
	// largeBytes is the size from which the progress of a send is watched. A smaller one is a few packets.
	largeBytes = 4 << 10
)

// Config of an Outbox.
type Config struct {
	// Send delivers the messages or returns an error; it is called by one
	// goroutine at a time, except for heartbeats. It passes its connection to stall.Follow.
	Send func(ctx context.Context, messages []proto.Message) error
	// Failed is told of a failed send, with the bindings whose messages may not
	// have arrived. It must not block. Optional.
	Failed func(bindings []uint64)
	// Succeeded is told of each send that has arrived, and TimedOut of the size of a send without
	// progress. They must not block. Optional.
	Succeeded func()
	TimedOut  func(bytes int)
	// Released is told the weight of jobs that were sent or discarded, unless that is 0. It must not block.
	// Optional if no job has a weight.
	Released func(weight int)
	// Closed is called once when the outbox is closed and nothing but a heartbeat is under
	// way any more. Optional.
	Closed func()
	// Uplink is that of a worker. Optional.
	Uplink *Uplink
	// Zero values are the defaults.
	MaxBytes, MaxJobs int
	Timeout           time.Duration
}

// Outbox is safe for concurrent use. It has a goroutine only while it sends.
type Outbox struct {
	cfg Config

	mu      sync.Mutex
	queue   []item
	head    int
	sending bool
	closed  bool

	abort     context.CancelFunc // of the large send; nil without one
	heartbeat heartbeat
}

// item is either a job of a binding or another message.
type item struct {
	session, binding uint64
	job              *wire.Job
	message          proto.Message
	size, weight     int
}

// New returns an outbox. It holds no resources until something is put in.
func New(cfg Config) *Outbox {
	if cfg.MaxBytes <= 0 {
		cfg.MaxBytes = DefaultMaxBytes
	}
	if cfg.MaxJobs <= 0 {
		cfg.MaxJobs = DefaultMaxJobs
	}
	if cfg.Timeout <= 0 {
		cfg.Timeout = DefaultTimeout
	}
	return &Outbox{cfg: cfg}
}

// Job puts in a job of a binding. Its weight is passed to Released.
func (o *Outbox) Job(session, binding uint64, job *wire.Job, weight int) {
	o.put(item{session: session, binding: binding, job: job, size: jobSize(job), weight: weight})
}

// Message puts in a message that concerns binding; 0 is none.
func (o *Outbox) Message(binding uint64, message proto.Message) {
	o.put(item{binding: binding, message: message, size: proto.Size(message)})
}

// jobSize is an upper bound of the job's encoded size but for field headers,
// which the limit leaves room for.
func jobSize(job *wire.Job) int {
	return len(job.Payload) + len(job.TypeUrl) + len(job.MessageId) + len(job.Checkpoint) + 32
}

func (o *Outbox) put(i item) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.closed {
		o.forget(i.weight)
		return
	}
	if last := len(o.queue) - 1; last >= o.head && supersedes(i.message, o.queue[last].message) {
		o.queue = o.queue[:last]
	}
	o.queue = append(o.queue, i)
	o.beat(i.message)
	if !o.sending {
		o.sending = true
		go o.run()
	}
}

// supersedes reports whether a message says all that an earlier one says. Confirmations are cumulative, and a
// fast worker makes many during one send.
func supersedes(message, earlier proto.Message) bool {
	m, _ := message.(*wire.Control)
	e, _ := earlier.(*wire.Control)
	return onlyConfirms(m) && onlyConfirms(e) && m.Session == e.Session && m.Binding == e.Binding && m.Confirmed >= e.Confirmed
}

func onlyConfirms(m *wire.Control) bool {
	return m.GetKind() == wire.Control_KIND_ACK && !m.Announce && len(m.Exceptions)+len(m.Results) == 0
}

// Finish takes nothing more and closes once what waits was sent, or its send
// failed.
func (o *Outbox) Finish() {
	o.mu.Lock()
	if o.closed {
		o.mu.Unlock()
		return
	}
	o.closed = true
	idle := !o.sending // then nothing waits
	o.mu.Unlock()
	if idle {
		o.release()
	}
}

// Close throws away what waits. It aborts a large send, and a small one ends by itself.
func (o *Outbox) Close() {
	o.mu.Lock()
	if o.closed {
		o.mu.Unlock()
		return
	}
	o.closed = true
	o.clear()
	if o.abort != nil {
		o.abort()
	}
	idle := !o.sending
	o.mu.Unlock()
	if idle {
		o.release()
	}
}

func (o *Outbox) release() {
	if o.cfg.Closed != nil {
		o.cfg.Closed()
	}
}

func (o *Outbox) forget(weight int) {
	if weight > 0 {
		o.cfg.Released(weight)
	}
}

func (o *Outbox) clear() {
	for _, i := range o.queue[o.head:] {
		o.forget(i.weight)
	}
	clear(o.queue)
	o.queue, o.head = o.queue[:0], 0
}

func (o *Outbox) run() {
	growstack.Now()
	for sent := []proto.Message(nil); ; {
		p, closed := o.next(sent)
		if p.messages == nil {
			if closed {
				o.release()
			}
			return
		}
		send := o.sendSmall
		if p.wanted != nil {
			send = o.sendLarge
		}
		if send(p) != nil {
			o.fail(p.bindings)
		}
		o.forget(p.weight)
		sent = p.messages
	}
}

func (o *Outbox) sendSmall(p packet) error {
	ctx, cancel := context.WithTimeout(context.Background(), o.cfg.Timeout)
	defer cancel()
	return o.send(ctx, p)
}

func (o *Outbox) sendLarge(p packet) error {
	patience := o.cfg.Timeout + time.Duration(p.bytes)*perByte
	if o.cfg.Uplink != nil {
		done, err := o.cfg.Uplink.await(p.wanted, p.bytes)
		if err != nil {
			return err
		}
		defer done()
		patience = max(patience, uplinkTimeout)
	}
	ctx, stop := stall.Watch(p.wanted, patience)
	defer stop()
	return o.send(ctx, p)
}

func (o *Outbox) send(ctx context.Context, p packet) error {
	err := o.cfg.Send(ctx, p.messages)
	switch {
	case err == nil && o.cfg.Succeeded != nil:
		o.cfg.Succeeded()
	case err != nil && o.cfg.TimedOut != nil && isTimeout(cmp.Or(context.Cause(ctx), err)):
		o.cfg.TimedOut(p.bytes)
	}
	return err
}

func isTimeout(err error) bool {
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded)
}

// packet is the content of one send.
type packet struct {
	messages      []proto.Message
	bindings      []uint64
	bytes, weight int
	wanted        context.Context // of a large one; it ends with Close
}

// next packs what waits into at most one send. Without any the goroutine ends:
// sending is false by then.
func (o *Outbox) next(sent []proto.Message) (p packet, closed bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.heartbeat.note(sent)
	var (
		count int
		batch *wire.Batch
	)
	for ; o.head < len(o.queue) && count < o.cfg.MaxJobs; count++ {
		i := &o.queue[o.head]
		if count > 0 && p.bytes+i.size > o.cfg.MaxBytes {
			break
		}
		p.bytes, p.weight = p.bytes+i.size, p.weight+i.weight
		p.bindings = note(p.bindings, i.binding)
		switch {
		case i.job == nil:
			batch = nil
			p.messages = append(p.messages, i.message)
		case batch != nil && batch.Binding == i.binding && batch.Session == i.session:
			batch.Jobs = append(batch.Jobs, i.job)
		default:
			batch = &wire.Batch{Session: i.session, Binding: i.binding, Jobs: []*wire.Job{i.job}}
			p.messages = append(p.messages, batch)
		}
		o.queue[o.head] = item{}
		o.head++
	}
	if o.head == len(o.queue) {
		o.queue, o.head = o.queue[:0], 0
	}
	o.sending, o.abort, o.heartbeat.heldSince = p.messages != nil, nil, time.Time{}
	if p.bytes >= largeBytes {
		p.wanted, o.abort = context.WithCancel(context.Background())
		o.heartbeat.heldSince = time.Now()
	}
	return p, o.closed
}

func (o *Outbox) fail(bindings []uint64) {
	o.mu.Lock()
	for _, i := range o.queue[o.head:] {
		bindings = note(bindings, i.binding)
	}
	o.clear()
	o.mu.Unlock()
	o.report(bindings)
}

func (o *Outbox) report(bindings []uint64) {
	o.mu.Lock()
	closed := o.closed
	o.mu.Unlock()
	if !closed && o.cfg.Failed != nil {
		o.cfg.Failed(bindings)
	}
}

func note(bindings []uint64, binding uint64) []uint64 {
	if binding == 0 {
		return bindings
	}
	for _, b := range bindings {
		if b == binding {
			return bindings
		}
	}
	return append(bindings, binding)
}
