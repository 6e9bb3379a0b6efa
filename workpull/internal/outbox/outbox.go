// Package outbox sends messages to one peer beside the actor that has them: a
// slow or hung host delays no other host.
//
// Many jobs go in one message. One send is under way at a time, under a
// deadline. After a failed send everything that waits is thrown away and the
// bindings concerned are reported: what is lost is asked for again by the
// protocol, and what was overtaken by a failure must not arrive later.
package outbox

import (
	"context"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/growstack"
	"github.com/workpull/operator/workpull/internal/wire"
)

// Limits of one send.
const (
	// DefaultMaxBytes is how much is packed into one send, in bytes; a single
	// larger message goes alone.
	DefaultMaxBytes = 1 << 20
	// DefaultMaxJobs is how many jobs and other messages go in one send.
	DefaultMaxJobs = 512
	// DefaultTimeout is the deadline of one send, beside the time that its
	// bytes may take.
	DefaultTimeout = 2 * time.Second
	// perByte is the slowest link that still carries jobs, 1 MB/s: without it
	// the largest job could never pass one that is slower than eight.
	perByte = time.Microsecond
)

// Config of an Outbox.
type Config struct {
	// Send delivers the messages or returns an error; it is called by one
	// goroutine at a time.
	Send func(ctx context.Context, messages []proto.Message) error
	// Failed is told of a failed send, with the bindings whose messages may not
	// have arrived. It must not block. Optional.
	Failed func(bindings []uint64)
	// Released is told the weight of jobs that were sent or discarded, unless that is 0. It must not block.
	// Optional if no job has a weight.
	Released func(weight int)
	// Closed is called once when the outbox is closed and nothing is under
	// way any more. Optional.
	Closed func()
	// Uplinks schedules the large sends to Host, and sets their deadline. Optional.
	Uplinks *Uplinks
	Host    string
	// Zero values are the defaults. A send has the Timeout and a microsecond
	// for each byte.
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
	return len(job.Payload) + len(job.TypeUrl) + len(job.MessageId) + 32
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

// Close throws away what waits. A send under way ends by itself.
func (o *Outbox) Close() {
	o.mu.Lock()
	if o.closed {
		o.mu.Unlock()
		return
	}
	o.closed = true
	o.clear()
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
	for {
		p, closed := o.next()
		if p.messages == nil {
			if closed {
				o.release()
			}
			return
		}
		if o.send(p.messages, p.bytes) != nil {
			o.fail(p.bindings)
		}
		o.forget(p.weight)
	}
}

func (o *Outbox) send(messages []proto.Message, bytes int) error {
	if o.cfg.Uplinks != nil && bytes >= largeBytes {
		return o.cfg.Uplinks.send(o.cfg.Host, bytes, o.cfg.Timeout, func(ctx context.Context) error { return o.cfg.Send(ctx, messages) })
	}
	ctx, cancel := context.WithTimeout(context.Background(), o.cfg.Timeout+time.Duration(bytes)*perByte)
	defer cancel()
	return o.cfg.Send(ctx, messages)
}

// packet is the content of one send.
type packet struct {
	messages      []proto.Message
	bindings      []uint64
	bytes, weight int
}

// next packs what waits into at most one send. Without any the goroutine ends:
// sending is false by then.
func (o *Outbox) next() (p packet, closed bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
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
	o.sending = p.messages != nil
	return p, o.closed
}

func (o *Outbox) fail(bindings []uint64) {
	o.mu.Lock()
	for _, i := range o.queue[o.head:] {
		bindings = note(bindings, i.binding)
	}
	o.clear()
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
