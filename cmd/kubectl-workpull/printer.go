package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf16"

	"golang.org/x/term"

	"github.com/workpull/operator/internal/display"
)

const (
	// redrawInterval is the least time between two progress lines on a terminal, and logInterval elsewhere.
	redrawInterval, logInterval = 100 * time.Millisecond, 10 * time.Second
	// repeatInterval is the time after which a log gets an unchanged line again, so that the command is seen to be alive.
	repeatInterval = 5 * time.Minute
	barWidth       = 24
	tableRows      = 1000
	// idWidth and reasonWidth bound cells, in characters.
	idWidth, reasonWidth = display.IDWidth, 120
)

// printer writes results to stdout, and notes and progress to stderr. It replaces whatever could move
// the cursor, because ids and reasons are written by strangers. It is safe for concurrent use.
type printer struct {
	out, report io.Writer
	json        bool
	terminal    bool // of report

	mu              sync.Mutex
	shown           bool // a progress line is on the terminal
	line, drawn     progressLine
	doing           string // the text of activity
	drawnAt, toldAt time.Time
	told            string // the last subject of waiting
	err             error
}

func newPrinter(out, report io.Writer, asJSON bool) *printer {
	// A console of Windows may print escape sequences as text.
	terminal := isTerminal(report) && os.Getenv("TERM") != "dumb" && runtime.GOOS != "windows"
	return &printer{out: out, report: report, json: asJSON, terminal: terminal, drawnAt: time.Now()}
}

func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// text prints a result for people. It does nothing with -o json.
func (p *printer) text(format string, arguments ...any) {
	if !p.json {
		p.write(p.out, display.Lines(fmt.Sprintf(format, arguments...))+"\n")
	}
}

// table is text for columns. The cells must have passed through cell.
func (p *printer) table(headings []string, rows func(row func(cells ...string))) {
	var b strings.Builder
	if display.Table(&b, headings, rows); b.Len() > 0 {
		p.text("%s", b.String())
	}
}

// longTable is a table of any length. It prints and aligns tableRows rows at a time, which bounds its memory.
type longTable struct {
	*printer
	headings []string // nil once they are printed
	rows     [][]string
	count    int
}

func (p *printer) longTable(headings ...string) *longTable {
	return &longTable{printer: p, headings: headings}
}

func (t *longTable) add(cells ...string) {
	if t.rows, t.count = append(t.rows, cells), t.count+1; len(t.rows) == tableRows {
		t.flush()
	}
}

func (t *longTable) flush() {
	if len(t.rows) == 0 {
		return
	}
	t.table(t.headings, func(row func(...string)) {
		for _, cells := range t.rows {
			row(cells...)
		}
	})
	t.headings, t.rows = nil, nil
}

// object prints a result as a line of JSON. It does nothing without -o json.
func (p *printer) object(value any) {
	if !p.json {
		return
	}
	var encoded bytes.Buffer
	encoder := json.NewEncoder(&encoded)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // the results have no value that JSON lacks
	var line strings.Builder
	for _, r := range encoded.String() {
		if r == '\n' || unicode.IsPrint(r) {
			line.WriteRune(r)
			continue
		}
		for _, unit := range utf16.Encode([]rune{r}) { // JSON itself escapes only those below the space
			fmt.Fprintf(&line, `\u%04x`, unit)
		}
	}
	p.write(p.out, line.String())
}

// note prints advice or a warning.
func (p *printer) note(format string, arguments ...any) {
	p.write(p.report, display.Lines(fmt.Sprintf(format, arguments...))+"\n")
}

// waiting says why a command is held up. It repeats a subject at most once in logInterval, and only
// if the cause has changed.
func (p *printer) waiting(subject, cause string) {
	p.mu.Lock()
	tell := !strings.HasPrefix(p.told, subject) || p.told != subject+cause && time.Since(p.toldAt) >= logInterval
	if tell {
		p.told, p.toldAt = subject+cause, time.Now()
	}
	p.mu.Unlock()
	if tell {
		p.note("%s", display.Cell(subject+cause, 400))
	}
}

// progress shows how far long work has come. With a total of 0, it has no bar. A total of 1 shows only the activity.
func (p *printer) progress(done, total int, what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.line.done, p.line.total, p.line.what = done, total, what
	p.draw()
}

// activity adds to the progress line what a job does, as in "runs attempt 2". A log gets a new line only if the
// state differs, so that leaves out times. An empty text ends the activity.
func (p *printer) activity(text, state string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.doing, p.line.state = text, state; text != "" {
		p.draw()
	}
}

// draw shows the progress line, if that is due. The caller holds mu.
func (p *printer) draw() {
	since := time.Since(p.drawnAt)
	if since < redrawInterval || !p.terminal && (since < logInterval || p.line == p.drawn && since < repeatInterval) {
		return
	}
	text := p.line.text(p.doing)
	if text == "" {
		return
	}
	if p.drawn, p.drawnAt, p.shown = p.line, time.Now(), p.terminal; p.terminal {
		fmt.Fprint(p.report, "\r\x1b[?7l", text, "\x1b[K\x1b[?7h") // without wrapping, it stays one line
	} else {
		fmt.Fprintln(p.report, text)
	}
}

// progressLine is what a progress line says, without the times in it.
type progressLine struct {
	done, total int
	what, state string
}

func (l progressLine) text(activity string) string {
	switch {
	case l.total == 1 || l.what == "":
		return display.Optional("The job %s", activity)
	case l.total == 0:
		return fmt.Sprint(l.done, " ", l.what)
	}
	filled := barWidth * min(l.done, l.total) / l.total
	return fmt.Sprintf("[%s%s] %3d%%  %d of %d %s%s", strings.Repeat("#", filled), strings.Repeat("-", barWidth-filled),
		100*l.done/l.total, l.done, l.total, l.what, display.Optional("; a job %s", activity))
}

func (p *printer) endProgress() { p.write(p.report, "") }

func (p *printer) write(to io.Writer, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		p.shown, p.drawnAt = false, time.Time{} // the line can return at once
		fmt.Fprint(p.report, "\r\x1b[K")
	}
	if _, err := io.WriteString(to, text); err != nil && to == p.out && p.err == nil {
		p.err = fmt.Errorf("write the output: %w", err)
	}
}

// writeErr returns the first error of a write to stdout.
func (p *printer) writeErr() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.err
}
