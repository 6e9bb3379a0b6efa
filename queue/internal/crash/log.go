package crash

import (
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"
)

// Event is what a line of the log tells.
type Event string

// Events. Each is written before anything follows from it.
const (
	// Offered: the producer actor is about to hand out a job.
	Offered Event = "offered"
	// Acknowledged: the producer actor was told that a job is stored.
	Acknowledged Event = "stored"
	// Run and Ran: a worker begins a job, and is done with it.
	Run Event = "run"
	Ran Event = "ran"
	// Confirmed: the producer actor was told that a job is confirmed.
	Confirmed Event = "confirmed"
	// Canceling and Canceled: a client is about to cancel a job, and was told that it has.
	Canceling Event = "canceling"
	Canceled  Event = "canceled"
	// Fenced and Unfenced: a writer wrote after another had loaded, and was
	// refused, or was not. The job is what it wrote.
	Fenced   Event = "fenced"
	Unfenced Event = "unfenced"
	// Restored: a backup was opened and loaded.
	Restored Event = "restored"
	// Failed: something went wrong that no kill explains. The job is what.
	Failed Event = "failed"

	// Begins: a producer is about to load its queue, beside workers that live
	// already. Loaded: it has loaded it, under the epoch of the line's attempt.
	Begins Event = "begins"
	Loaded Event = "loaded"
	// Back: a worker has registered with the producer, has said what it has done, and
	// asks for jobs. The job is the worker.
	Back Event = "back"
	// Gone: the process of the producer has ended. The job is how.
	Gone Event = "gone"
)

// Line is an event of a life. What a worker writes that outlives its producers
// belongs to no life of theirs, and has life 0.
type Line struct {
	Life  int
	Event Event
	Job   string
	At    time.Time // to the microsecond
	Attempt
}

// Attempt is a delivery of a job: under which epoch of the queue it was given out, and
// to whom.
type Attempt struct {
	Epoch  uint64
	Worker string // empty where workers end with their producer
}

// lineStart begins each line of the log. Linux ends a write between two pages when the process is killed,
// so the next line can follow a part of a line, and the reader must find where it begins.
const lineStart = "\x1e"

// Log is written by one life after the other. Each line is one write, which
// outlives the process as soon as it is made.
type Log struct {
	file *os.File
	life int
}

// OpenLog opens the log for a life.
func OpenLog(name string, life int) (*Log, error) {
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	return &Log{f, life}, nil
}

// Close closes the file.
func (l *Log) Close() error { return l.file.Close() }

// Write adds a line. It ends the process when that fails, for then nothing can
// be judged.
func (l *Log) Write(event Event, job string) { l.WriteAttempt(event, job, Attempt{}) }

// WriteAttempt is Write with the attempt that the event belongs to.
func (l *Log) WriteAttempt(event Event, job string, a Attempt) {
	if _, err := fmt.Fprintf(l.file, lineStart+"%d %s %s\t%d %d %s\n", l.life, event, job, time.Now().UnixMicro(), a.Epoch, a.Worker); err != nil {
		fmt.Fprintln(os.Stderr, "the log cannot be written:", err)
		os.Exit(3)
	}
}

// ReadLog returns the lines of all lives, in the order in which they were
// written. A line is "life event job", and after a tab "time epoch worker",
// which may be missing. A line without its end is left out: its writer was killed
// or is still writing, so nothing has followed from the event.
func ReadLog(r io.Reader) ([]Line, error) {
	all, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	var lines []Line
	for text := range strings.Lines(string(all)) {
		text, ended := strings.CutSuffix(text, "\n")
		start := strings.LastIndex(text, lineStart)
		if start >= 0 && !ended {
			break
		}
		text = text[start+1:]
		life, rest, _ := strings.Cut(text, " ")
		event, job, ok := strings.Cut(rest, " ")
		n, err := strconv.Atoi(life)
		line := Line{Life: n, Event: Event(event)}
		if err == nil && ok {
			err = line.parse(job)
		}
		if err != nil || !ok {
			return nil, fmt.Errorf("line %d of the log: %q", len(lines)+1, text)
		}
		lines = append(lines, line)
	}
	return lines, nil
}

// parse reads what follows the event.
func (l *Line) parse(text string) error {
	l.Job = text
	tab := strings.LastIndexByte(text, '\t')
	if tab < 0 {
		return nil
	}
	l.Job = text[:tab]
	fields := strings.SplitN(text[tab+1:], " ", 3)
	if len(fields) != 3 {
		return fmt.Errorf("%d fields after the job, wanted 3", len(fields))
	}
	at, err := strconv.ParseInt(fields[0], 10, 64)
	if err != nil {
		return err
	}
	l.At, l.Worker = time.UnixMicro(at), fields[2]
	l.Epoch, err = strconv.ParseUint(fields[1], 10, 64)
	return err
}
