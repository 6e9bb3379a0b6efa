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
	barWidth                    = 24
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

// progress shows how far long work has come. With a total of 0, it has no bar.
func (p *printer) progress(done, total int, what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if since := time.Since(p.drawnAt); since < redrawInterval || !p.terminal && since < logInterval {
		return
	}
	line := fmt.Sprint(done, " ", what)
	if total > 0 {
		filled := barWidth * min(done, total) / total
		line = fmt.Sprintf("[%s%s] %3d%%  %d of %d %s", strings.Repeat("#", filled), strings.Repeat("-", barWidth-filled), 100*done/total, done, total, what)
	}
	if p.drawnAt, p.shown = time.Now(), p.terminal; p.terminal {
		fmt.Fprint(p.report, "\r\x1b[?7l", line, "\x1b[K\x1b[?7h") // without wrapping, it stays one line
	} else {
		fmt.Fprintln(p.report, line)
	}
}

func (p *printer) endProgress() { p.write(p.report, "") }

func (p *printer) write(to io.Writer, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown {
		p.shown = false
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
