// Package traces reads the arrivals and durations of jobs, and measures what a scaler made of them. The scaling
// simulation and the replay on a cluster share it, so that their figures can be compared.
package traces

import (
	"embed"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
)

//go:embed windows/*.csv.gz
var files embed.FS

// Windows names the parts of public traces that are built in. windows/README.md has their sources and licences.
var Windows = []string{"llm-code", "llm-chat", "ci-build", "ci-mobile", "ci-sparse"}

// warmUp is the part of a window that is not measured. The real pool had workers when the window began.
const warmUp = 10 * time.Minute

// AfterLastJob is how long pods still count after the last job of a whole trace. It is the longest idle timeout that the operator chooses.
const AfterLastJob = 20 * time.Minute

// Job is one row of a trace.
type Job struct{ Arrival, Duration time.Duration }

// Trace is the jobs of one queue, in the order of their arrival.
type Trace struct {
	Name string
	Jobs []Job
	// From and Until bound the time that is measured. With a zero Until, that time ends AfterLastJob.
	From, Until time.Duration
}

// Open reads one of the Windows, or else the CSV file of that name.
func Open(name string) (*Trace, error) {
	window := slices.Contains(Windows, name)
	var file io.ReadCloser
	var err error
	if window {
		file, err = files.Open("windows/" + name + ".csv.gz")
	} else {
		file, err = os.Open(name)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; want a CSV file, or one of %v", err, Windows)
	}
	defer func() { _ = file.Close() }()
	t := &Trace{Name: name}
	if t.Jobs, err = read(file, !window); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	if window { // it was cut from a longer trace, so its end does not count either
		t.From, t.Until = warmUp, t.Jobs[len(t.Jobs)-1].Arrival
	}
	return t, nil
}

// MostAtOnce is the greatest number of jobs that run at the same time if none waits.
func (t *Trace) MostAtOnce() int {
	ends := make([]time.Duration, len(t.Jobs))
	for i, j := range t.Jobs {
		ends[i] = j.Arrival + j.Duration
	}
	slices.Sort(ends)
	most, ended := 1, 0
	for i, j := range t.Jobs {
		for ended < i && ends[ended] <= j.Arrival {
			ended++
		}
		most = max(most, i+1-ended)
	}
	return most
}
