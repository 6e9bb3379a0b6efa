package dev

import (
	"regexp"
	"strings"
	"sync"

	"github.com/workpull/operator/internal/display"
)

// complaintWidth bounds a complaint, in characters.
const complaintWidth = 300

// errorLine matches a line such as "ModuleNotFoundError: ...", "Error [ERR_X]: ..." or "panic: ...".
var errorLine = regexp.MustCompile(`^([\w.$]*(Error|Exception)( \[\w+\])?|panic|fatal error):`)

// complaint finds the line of a program's output that most probably says why it has ended: the last line that
// names an error, or else the very last line. It is safe for concurrent use.
type complaint struct {
	mu         sync.Mutex
	line       string
	namesError bool
}

// reading returns an output that passes each line on.
func (c *complaint) reading(output func(line string)) func(line string) {
	return func(line string) {
		output(line)
		namesError := errorLine.MatchString(line)
		c.mu.Lock()
		defer c.mu.Unlock()
		if namesError || !c.namesError && strings.TrimSpace(line) != "" {
			c.line, c.namesError = line, namesError
		}
	}
}

func (c *complaint) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return display.Plain(strings.TrimSpace(c.line), complaintWidth)
}
