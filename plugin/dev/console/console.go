// Package console writes log lines, and keeps a table below them up to date.
//
// This package is the operator's own, and is not meant for other programs.
package console

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
)

const (
	// plainInterval is the least time between two tables where the output is not a terminal.
	plainInterval = 5 * time.Second
	// redrawInterval bounds how often log lines redraw the table. After a flood, the next call of Table redraws it.
	redrawInterval = 10 * time.Millisecond
)

// Control sequences of the terminal. Without wrapping, each row of a table takes exactly one line.
const (
	eraseLines = "\r\x1b[%dA\x1b[J"
	wrapOff    = "\x1b[?7l"
	wrapOn     = "\x1b[?7h"
)

// Console is safe for concurrent use.
type Console struct {
	to   io.Writer
	size func() (columns, lines int) // nil if to is not a terminal

	mu          sync.Mutex
	prefixWidth int
	table       []string
	drawn       int // lines of the table on the terminal
	drawnAt     time.Time
	err         error
}

// New returns a Console that writes to a terminal, a file or a pipe.
func New(to io.Writer) *Console {
	c := &Console{to: to}
	if file, ok := to.(*os.File); ok && term.IsTerminal(int(file.Fd())) && os.Getenv("TERM") != "dumb" {
		c.size = func() (int, int) {
			columns, lines, err := term.GetSize(int(file.Fd()))
			if err != nil || columns <= 0 || lines <= 0 {
				return 80, 24
			}
			return columns, lines
		}
	}
	return c
}

// Reserve makes the column of prefixes wide enough for a prefix.
func (c *Console) Reserve(prefix string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.prefixWidth = max(c.prefixWidth, len(prefix))
}

// Log writes a line with the time and a prefix. A stack trace in a structured line gets lines of its own.
func (c *Console) Log(prefix, line string) {
	lines := readable(line)
	c.mu.Lock()
	defer c.mu.Unlock()
	text, now := c.erase(), time.Now().Format(time.TimeOnly)
	for _, line := range lines {
		text += fmt.Sprintf("%s %-*s | %s\n", now, c.prefixWidth, prefix, Printable(line))
	}
	if c.size != nil && time.Since(c.drawnAt) >= redrawInterval {
		text += c.draw()
	}
	c.write(text)
}

// Table shows rows in place of the last ones. Call it regularly: it leaves out changes that come too fast.
func (c *Console) Table(rows []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed := !slices.Equal(rows, c.table)
	switch {
	case c.size != nil && (changed || c.drawn == 0):
		c.table = rows
		c.write(c.erase() + c.draw())
	case c.size == nil && changed && len(rows) > 0 && time.Since(c.drawnAt) >= plainInterval:
		c.table, c.drawnAt = rows, time.Now()
		c.write(strings.Join(rows, "\n") + "\n\n")
	}
}

// Err returns the first error of a write.
func (c *Console) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

func (c *Console) write(text string) {
	if c.err == nil {
		_, c.err = io.WriteString(c.to, text)
	}
}

// erase returns the text that removes the table from the terminal.
func (c *Console) erase() string {
	if c.drawn == 0 {
		return ""
	}
	text := fmt.Sprintf(eraseLines, c.drawn)
	c.drawn = 0
	return text
}

// draw returns the text that shows the table. A third of the terminal is left for the log.
func (c *Console) draw() string {
	columns, lines := c.size()
	rows, room := c.table, lines*2/3
	if len(rows) == 0 || room == 0 {
		return ""
	}
	if len(rows) > room {
		rows = append(slices.Clone(rows[:room-1]), fmt.Sprintf("… %d more lines", len(rows)-room+1))
	}
	var text strings.Builder
	for _, row := range rows {
		if runes := []rune(row); len(runes) > columns {
			row = string(runes[:columns-1]) + "…"
		}
		text.WriteString(row + "\n")
	}
	c.drawn, c.drawnAt = len(rows), time.Now()
	return wrapOff + text.String() + wrapOn
}
