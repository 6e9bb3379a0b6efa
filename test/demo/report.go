package main

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/workpull/operator/plugin/dev/console"
)

// report writes what happens: on a terminal with a table that is drawn over
// itself, elsewhere in plain lines.
type report struct {
	to       io.Writer
	terminal bool
	width    func() int // of the terminal, in characters; 0 if unknown
	begun    time.Time

	mu    sync.Mutex
	drawn int // lines of the table that stands at the end
	last  time.Time
}

// plainInterval is the time between two tables in plain lines.
const plainInterval = 5 * time.Second

// indent aligns the table with the text after the time of a line.
const indent = "         "

func newReport(file *os.File) *report {
	fd := int(file.Fd())
	width := func() int {
		columns, _, _ := term.GetSize(fd)
		return columns
	}
	return &report{to: file, terminal: term.IsTerminal(fd) && os.Getenv("TERM") != "dumb", width: width, begun: time.Now()}
}

// say writes a line above the table.
func (r *report) say(format string, arguments ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.wipe()
	fmt.Fprintf(r.to, "%6.1fs  %s\n", time.Since(r.begun).Seconds(), fmt.Sprintf(format, arguments...))
}

// lines returns a writer whose lines are said. Each write must have whole lines.
func (r *report) lines() io.Writer { return lineWriter{r} }

type lineWriter struct{ *report }

func (w lineWriter) Write(text []byte) (int, error) {
	for line := range strings.Lines(string(text)) {
		w.say("  %s", strings.TrimSpace(line))
	}
	return len(text), nil
}

// step says what begins; the function that it returns says how long it took.
func (r *report) step(what string) (done func()) {
	begun := time.Now()
	r.say("%s …", what)
	return func() { r.say("%s: %.1f s", what, time.Since(begun).Seconds()) }
}

// table draws lines in the place of those drawn before.
func (r *report) table(lines []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.terminal {
		if time.Since(r.last) < plainInterval {
			return
		}
		r.last = time.Now()
	}
	r.wipe()
	if r.terminal {
		lines = breakLines(lines, r.width()-len(indent))
		r.drawn = len(lines)
	}
	for _, line := range lines {
		fmt.Fprintln(r.to, indent+strings.TrimRight(line, " "))
	}
}

// breakLines breaks long lines, so that wipe knows how many rows the table has.
func breakLines(lines []string, width int) []string {
	if width < 1 {
		return lines
	}
	var rows []string
	for _, line := range lines {
		parts := []string{line}
		if len(line) > width {
			parts = console.Wrap(line, width)
		}
		for _, part := range parts {
			for row := range slices.Chunk([]rune(part), width) {
				rows = append(rows, string(row))
			}
		}
	}
	return rows
}

// keep leaves the table where it stands.
func (r *report) keep() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.drawn = 0
}

func (r *report) wipe() {
	if r.drawn > 0 {
		fmt.Fprintf(r.to, "\x1b[%dA\x1b[J", r.drawn)
		r.drawn = 0
	}
}
