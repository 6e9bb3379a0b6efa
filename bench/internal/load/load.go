// Package load submits the same jobs to Workpull and to its peers.
package load

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/bench/internal/clock"
)

const (
	usualBytes = 200
	stampBytes = 20
)

// Sizes is a range of payload sizes, in bytes. Each power of ten in it has as many jobs. The zero value means 200 bytes.
type Sizes struct{ Least, Most int }

// Load is how jobs are submitted. Each client waits for the answer to a request before it sends the next.
type Load struct {
	Jobs, Clients int
	Batch         int // jobs in a request; it divides Jobs
	Sizes         Sizes
	Pause         time.Duration // before each job of a single client. Its payload then begins with the time of its submission.
}

// Payloads returns a source of random text, which no queue or connection compresses much. Each source gives the same texts.
func (l Load) Payloads() func() string {
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	least, most := float64(cmp.Or(l.Sizes.Least, usualBytes)), float64(cmp.Or(l.Sizes.Most, usualBytes))
	return func() string {
		size := int(least * math.Pow(most/least, random.Float64()))
		raw := make([]byte, (size*3+3)/4)
		_, _ = source.Read(raw) // it does not fail
		return base64.URLEncoding.EncodeToString(raw)[:size]
	}
}

// Submit prepares all requests, and then sends them. It returns the time of the first, when all are accepted.
func Submit[R any](l Load, payload func() string, prepare func(payloads []string) R, send func(client int, request R) error) (time.Time, error) {
	requests := make([]R, l.Jobs/l.Batch)
	for i := range requests {
		payloads := make([]string, l.Batch)
		for j := range payloads {
			payloads[j] = payload()
		}
		requests[i] = prepare(payloads)
	}
	var group sync.WaitGroup
	errs := make([]error, l.Clients)
	begun := time.Now()
	for client := range l.Clients {
		group.Go(func() {
			for i := client; i < len(requests) && errs[client] == nil; i += l.Clients {
				if l.Pause > 0 {
					time.Sleep(l.Pause)
					requests[i] = prepare([]string{fmt.Sprintf("%0*d%s", stampBytes, clock.Monotonic(), payload()[stampBytes:])})
				}
				errs[client] = send(client, requests[i])
			}
		})
	}
	group.Wait()
	return begun, errors.Join(errs...)
}

// RecordWaits returns a handler for a load with a pause. It writes the time since each job's submission to a file in a folder.
func RecordWaits(dir string) (func(payload []byte) error, error) {
	file, err := os.Create(filepath.Join(dir, "waits"))
	return func(payload []byte) error {
		now := clock.Monotonic()
		submitted, err := strconv.ParseInt(string(payload[:stampBytes]), 10, 64)
		if err == nil {
			_, err = fmt.Fprintln(file, now-time.Duration(submitted))
		}
		return err
	}, err
}

// Waits returns what the handler of RecordWaits has written.
func Waits(dir string) ([]time.Duration, error) {
	text, err := os.ReadFile(filepath.Join(dir, "waits"))
	var waits []time.Duration
	for line := range strings.FieldsSeq(string(text)) {
		wait, err := time.ParseDuration(line)
		if err != nil {
			return nil, err
		}
		waits = append(waits, wait)
	}
	return waits, err
}
