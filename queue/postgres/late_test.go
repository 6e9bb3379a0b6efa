package postgres_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

func attempt(t *testing.T, id string, n uint32) []workpull.JobProgress {
	t.Helper()
	p, err := workpull.NewJobProgress(id, workpull.ProgressCounts{Attempt: n}, nil, time.Unix(1, 0), workpull.FateNone)
	if err != nil {
		t.Fatal(err)
	}
	return []workpull.JobProgress{p}
}

// relay is a network that can cut a client off, and deliver its last bytes to the server later.
type relay struct {
	url  string
	at   atomic.Pointer[string] // the next bytes that contain this are held
	held chan func()            // delivers them, and waits until the server ends the session
}

func newRelay(t *testing.T, server *pgtest.Server, url string) *relay {
	t.Helper()
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", testport.Free(t, 1)[0]))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	target := fmt.Sprint("127.0.0.1:", server.Port)
	r := &relay{url: strings.Replace(url, target, listener.Addr().String(), 1), held: make(chan func(), 1)}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go r.pass(client, target)
		}
	}()
	return r
}

func (r *relay) pass(client net.Conn, target string) {
	defer client.Close()
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
		_, _ = io.Copy(io.Discard, server)
		_ = server.Close()
		close(ended)
	}()
	for buffer := make([]byte, 1<<16); ; {
		n, err := client.Read(buffer)
		if at := r.at.Load(); at != nil && bytes.Contains(bytes.ToUpper(buffer[:n]), []byte(*at)) && r.at.CompareAndSwap(at, nil) {
			r.held <- func() {
				_, _ = server.Write(buffer[:n])
				_ = server.(*net.TCPConn).CloseWrite()
				<-ended
			}
			return
		}
		if _, failed := server.Write(buffer[:n]); err != nil || failed != nil {
			_ = server.Close()
			return
		}
	}
}

// overtake cuts the write "older" off at some bytes, and delivers them when the write "newer" is done or waits.
func (r *relay) overtake(t *testing.T, url, at string, write func(which string) error) {
	t.Helper()
	r.at.Store(&at)
	if err := write("older"); err == nil || len(r.held) == 0 {
		t.Fatalf("the write was not cut off: %v", err)
	}
	saved := make(chan error, 1)
	go func() { saved <- write("newer") }()
	await.True(t, "the newer write is done or waits", func() bool {
		return len(saved) > 0 || ask[bool](t, url, "SELECT count(*) > 0 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")
	})
	(<-r.held)()
	require.NoError(t, await.Value(t, "the newer write", saved))
}

func TestLateProgressDoesNotReplaceNewerProgress(t *testing.T) {
	server := pgtest.Shared(t)
	for name, at := range map[string]string{"the statement is late": "THE JOB", "the commit is late": "COMMIT\x00"} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			network := newRelay(t, server, url)
			q := open(t, network.url+"&idle_in_transaction_session_timeout=0", "late")
			epoch := holds(t, q)
			if _, err := q.Commit(t.Context(), epoch, workpull.NewWorkBatch(requests(t, payload(t, "x"), "the job"), nil, nil)); err != nil {
				t.Fatal(err)
			}
			progress := map[string][]workpull.JobProgress{"older": attempt(t, "the job", 2), "newer": attempt(t, "the job", 3)}
			network.overtake(t, url, at, func(which string) error { return q.SaveProgress(await.Context(t), epoch, progress[which]) })
			state, _, err := q.Load(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if p, _ := state.Messages()[0].Progress(); p.Counts().Attempt != 3 {
				t.Errorf("the job has attempt %d, wanted 3", p.Counts().Attempt)
			}
		})
	}
}

func TestALateRecordDoesNotReplaceANewerOne(t *testing.T) {
	server := pgtest.Shared(t)
	write := func(value string) workpull.WorkBatch {
		return workpull.WorkBatch{}.WithRecords(nil, []workpull.Record{{Key: "the key", Value: []byte(value)}})
	}
	for name, at := range map[string]string{"the statement is late": "THE KEY", "the commit is late": "COMMIT\x00"} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			network := newRelay(t, server, url)
			q := open(t, network.url+"&idle_in_transaction_session_timeout=0", "late")
			epoch := holds(t, q)
			_, err := q.Commit(t.Context(), epoch, write("first")) // which prepares the statements
			require.NoError(t, err)
			network.overtake(t, url, at, func(value string) error {
				_, err := q.Commit(await.Context(t), epoch, write(value))
				return err
			})
			records, err := q.Records(t.Context(), "", "z")
			require.NoError(t, err)
			require.Equal(t, write("newer").Records(), records)
		})
	}
}

func TestWriterOutwaitsALongLoadAndIsFenced(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	epoch := holds(t, open(t, url, "long"))
	old := open(t, url+"&lock_timeout=10ms", "long")
	before := len(server.Log())
	release := lock(t, url, "SELECT workpull.load_1('long', NULL)")
	back := make(chan error, 1)
	go func() { back <- old.Accept(t.Context(), epoch, "a") }()
	await.True(t, "the writer's waits run out", func() bool {
		return len(back) > 0 || strings.Count(server.Log()[before:], "due to lock timeout") > 3
	})
	// A new writer has nothing to lose, and reports the lock.
	_, _, err := old.Load(t.Context())
	says(t, err, "another session holds a lock", "pg_stat_activity")
	release()
	if err := await.Value(t, "the older writer", back); !errors.Is(err, workpull.ErrQueueFenced) {
		t.Errorf("the older writer: %v, wanted %v", err, workpull.ErrQueueFenced)
	}
}
