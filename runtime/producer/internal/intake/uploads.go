package intake

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"math"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/internal/budget"
)

// smallUpload is how much of a body is read without a reservation, in bytes. The limit of connections bounds
// that memory. So a small job never waits for large ones, and a client that sends only headers reserves nothing.
const smallUpload = 16 << 10

// mediumUpload is the size of the largest body that uses the quota for medium bodies, in bytes.
const mediumUpload = 256 << 10

// stallTime is how often a body with a reservation is checked for progress.
const stallTime = 2 * time.Second

var (
	errBusy    = errors.New("the producer has no memory for more uploads at a time")
	errStalled = errors.New("the upload stalled while others waited for its memory")
)

// uploads bounds the memory of request bodies, from their first bytes until they are stored or refused. Medium bodies,
// large bodies and long lines of batches have separate quotas, so that slow clients with large bodies delay no others.
type uploads struct {
	medium, large, lines *memoryQuota
}

func newUploads(b budget.Budget, transfers *brake.Brake) *uploads {
	quota := func(size, maxWaitingBytes int) *memoryQuota {
		return &memoryQuota{free: semaphore.NewWeighted(int64(size)), size: int64(size), maxWaitingBytes: int64(maxWaitingBytes), brake: transfers}
	}
	return &uploads{medium: quota(b.Uploads/4, b.Unread/2), large: quota(b.Uploads, b.Unread/2), lines: quota(b.Uploads/2, math.MaxInt)}
}

// memoryQuota is a fixed number of bytes, which bodies reserve in the order of their arrival. The reservations never
// exceed its size.
type memoryQuota struct {
	free                  *semaphore.Weighted
	size, maxWaitingBytes int64
	waitingBytes          atomic.Int64 // the total size of the bodies that wait for a reservation
	brake                 *brake.Brake
}

// reservation is the memory that one request holds. The zero value holds none. A repeated release does nothing.
type reservation struct {
	from  *memoryQuota
	bytes int64
}

func (r *reservation) release() {
	if r.bytes > 0 {
		r.from.free.Release(r.bytes)
		r.bytes = 0
	}
}

// reserve waits until the bytes are free, and reserves them. It returns errBusy when ctx ends. It returns errBusy at
// once if the waiting bodies would exceed maxWaitingBytes, unless no other body waits.
func (p *memoryQuota) reserve(ctx context.Context, size int64) (reservation, error) {
	bytes := min(size*int64(p.brake.Squeeze()), p.size)
	if !p.free.TryAcquire(bytes) {
		defer p.waitingBytes.Add(-bytes)
		if p.waitingBytes.Add(bytes) > max(bytes, p.maxWaitingBytes) || p.free.Acquire(ctx, bytes) != nil {
			return reservation{}, errBusy
		}
	}
	// The size is capped, because that of a line or a chunked body is only an upper bound.
	if p.brake.Await(ctx, int(min(size, p.size/4))) != nil {
		p.free.Release(bytes)
		return reservation{}, errBusy
	}
	return reservation{p, bytes}, nil
}

// read reads a request's body. Before it reads more than smallUpload, it calls reserve, which must replace the
// request's earlier reservation. A body of unknown length counts as a medium one until it proves to be larger.
func (u *uploads) read(w http.ResponseWriter, r *http.Request, maxBytes int64, reserve func(*memoryQuota, int64) error) ([]byte, error) {
	body, length := http.MaxBytesReader(w, r.Body, maxBytes), max(0, r.ContentLength)
	all := bytes.NewBuffer(make([]byte, 0, min(length, smallUpload+1)+bytes.MinRead))
	_, err := all.ReadFrom(io.LimitReader(body, smallUpload+1))
	readUpTo := func(p *memoryQuota, most int64) error {
		if err := reserve(p, most); err != nil {
			return err
		}
		all.Grow(max(0, int(length)-all.Len()) + bytes.MinRead)
		watched := p.watch(io.LimitReader(body, most+1-int64(all.Len())), http.NewResponseController(w))
		_, err := all.ReadFrom(watched)
		if watched.stop() {
			w.Header().Set("Connection", "close") // the connection's read deadline has passed
			return errStalled
		}
		return err
	}
	if err == nil && all.Len() > smallUpload && length <= mediumUpload {
		err = readUpTo(u.medium, cmp.Or(length, mediumUpload))
	}
	if err == nil && (length > mediumUpload || all.Len() > mediumUpload) {
		err = readUpTo(u.large, cmp.Or(length, maxBytes))
	}
	return all.Bytes(), err
}

// watchedBody is a body with a reservation. Its read fails if it stalls while other bodies wait. The clients
// of a lost node would otherwise keep their reservations until the server's time-out.
type watchedBody struct {
	io.Reader
	moved atomic.Bool // bytes have arrived since the last check

	mu           sync.Mutex
	timer        *time.Timer
	stopped, cut bool
}

func (p *memoryQuota) watch(body io.Reader, connection *http.ResponseController) *watchedBody {
	b := &watchedBody{Reader: body}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.timer = time.AfterFunc(stallTime, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		switch {
		case b.stopped:
		case b.moved.Swap(false) || p.waitingBytes.Load() == 0:
			b.timer.Reset(stallTime)
		default:
			b.cut = connection.SetReadDeadline(time.Unix(1, 0)) == nil
		}
	})
	return b
}

// Read records that the body has made progress.
func (b *watchedBody) Read(p []byte) (int, error) {
	defer b.moved.Store(true)
	return b.Reader.Read(p)
}

// stop ends the watch, and reports whether it has interrupted the body.
func (b *watchedBody) stop() (cut bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.stopped = true
	b.timer.Stop()
	return b.cut
}
