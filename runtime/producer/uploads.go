package producer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/workpull/operator/internal/budget"
)

// smallUpload is how much of a body is read without a reservation, in bytes. The limit of connections bounds
// that memory. So a small job never waits for large ones, and a client that sends only headers reserves nothing.
const smallUpload = 16 << 10

// stallTime is how long a body with a reservation may be silent while other bodies wait.
const stallTime = 2 * time.Second

var (
	errBusy    = errors.New("the producer has no memory for more uploads at a time")
	errStalled = errors.New("the upload stalled while others waited for its memory")
)

// uploads bounds the memory of large request bodies, from their first bytes until they are stored or refused.
// Bodies get their turns in the order of their arrival.
type uploads struct {
	room            *semaphore.Weighted
	size, maxUnread int64
	unread          atomic.Int64 // bytes of the bodies that wait for their turn
}

func newUploads(b budget.Budget) *uploads {
	return &uploads{room: semaphore.NewWeighted(int64(b.Uploads)), size: int64(b.Uploads), maxUnread: int64(b.Unread)}
}

// reservation is the room of one request. The zero value has none.
type reservation struct {
	from  *uploads
	bytes int64
}

func (r *reservation) release() {
	if r.bytes > 0 {
		r.from.room.Release(r.bytes)
		r.bytes = 0
	}
}

// reserve waits for room until ctx ends. It returns errBusy then, and at once if too much waits already.
func (u *uploads) reserve(ctx context.Context, bytes int64) (reservation, error) {
	bytes = min(bytes, u.size)
	if u.room.TryAcquire(bytes) {
		return reservation{u, bytes}, nil
	}
	defer u.unread.Add(-bytes)
	if u.unread.Add(bytes) > u.maxUnread {
		return reservation{}, errBusy
	}
	return u.await(ctx, bytes)
}

// await is reserve for a line of a batch. It waits however much else does, because there are few batches, and
// a refusal would end one in its middle.
func (u *uploads) await(ctx context.Context, bytes int64) (reservation, error) {
	bytes = min(bytes, u.size)
	if u.room.Acquire(ctx, bytes) != nil {
		return reservation{}, errBusy
	}
	return reservation{u, bytes}, nil
}

// read reads a request's body. It calls reserve before it reads beyond smallUpload.
func (u *uploads) read(w http.ResponseWriter, r *http.Request, maxBytes int64, reserve func(bytes int64) error) ([]byte, error) {
	body, length := http.MaxBytesReader(w, r.Body, maxBytes), max(0, r.ContentLength)
	all := bytes.NewBuffer(make([]byte, 0, min(length, smallUpload)+bytes.MinRead))
	if n, err := all.ReadFrom(io.LimitReader(body, smallUpload+1)); err != nil || n <= smallUpload {
		return all.Bytes(), err
	}
	if err := reserve(cmp.Or(length, maxBytes)); err != nil {
		return nil, err
	}
	all.Grow(max(0, int(length)-all.Len()) + bytes.MinRead)
	watched := u.watch(body, http.NewResponseController(w))
	_, err := all.ReadFrom(watched)
	if watched.stop() {
		w.Header().Set("Connection", "close") // its read deadline has passed
		return nil, errStalled
	}
	return all.Bytes(), err
}

// watchedBody is a body with a reservation. Its read fails if it stalls while other bodies wait. The clients
// of a lost node would otherwise keep their reservations until the server's time-out.
type watchedBody struct {
	io.Reader
	moved atomic.Bool // since the last look

	mu           sync.Mutex
	timer        *time.Timer
	stopped, cut bool
}

func (u *uploads) watch(body io.Reader, connection *http.ResponseController) *watchedBody {
	b := &watchedBody{Reader: body}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.timer = time.AfterFunc(stallTime, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		switch {
		case b.stopped:
		case b.moved.Swap(false) || u.unread.Load() == 0:
			b.timer.Reset(stallTime)
		default:
			b.cut = connection.SetReadDeadline(time.Unix(1, 0)) == nil
		}
	})
	return b
}

// Read notes that the body moves.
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
