package stock

import (
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// screen returns how many lines and columns a terminal has.
type screen func() (lines, columns int)

// terminal returns the screen behind a writer, or nil where it is no terminal.
func terminal(out io.Writer) screen {
	f, ok := out.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return nil
	}
	return func() (lines, columns int) {
		columns, lines, err := term.GetSize(int(f.Fd()))
		if err != nil || lines <= 0 || columns <= 0 {
			return 24, 80
		}
		return lines, columns
	}
}

// Control sequences. A frame hides the cursor and turns off the wrapping of long rows, and its end
// restores both: top may be killed with its container at any time and can restore nothing then.
const (
	beginFrame = "\x1b[?25l\x1b[?7l\x1b[H"
	clearRow   = "\x1b[K"
	endFrame   = "\x1b[J\x1b[?7h\x1b[?25h"
)

// frame returns what draws a text over the one before, as far as it fits. The screen is not
// cleared first, because it would flicker.
func frame(text string, lines, columns int) string {
	rows := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(rows) > lines {
		rows = append(rows[:lines-1:lines-1], "… more rows; --once prints all")
	}
	var b strings.Builder
	b.WriteString(beginFrame)
	for i, row := range rows {
		if i > 0 {
			b.WriteString("\r\n")
		}
		if runes := []rune(row); len(runes) > columns {
			row = string(runes[:columns])
		}
		b.WriteString(clearRow)
		b.WriteString(row)
	}
	b.WriteString(endFrame)
	return b.String()
}
