package process

import (
	"fmt"
	"io"
	"os/exec"
	"sync"
)

// otherGuardScript kills the process group on its last line when its stdin closes, which happens however this program ends.
const otherGuardScript = `while read -r line; do group=$line; done; [ -z "$group" ] || kill -s KILL -- "-$group"`

// Guards kill process groups that Start has not made, if this program ends. Each guard is a shell. It is used again,
// because its start takes as long as a short job. The zero value is ready for concurrent use.
type Guards struct {
	mu   sync.Mutex
	idle []*otherGuard
}

// Guard kills a process group if this program ends before release is called. If /bin/sh cannot be started, the group has no guard.
func (g *Guards) Guard(group int) (release func()) {
	guard := g.take()
	for guard != nil && !guard.tell(group) {
		guard = g.take()
	}
	if guard == nil {
		if guard = startOtherGuard(); guard == nil || !guard.tell(group) {
			return func() {}
		}
	}
	return func() {
		if guard.tell("") {
			g.mu.Lock()
			defer g.mu.Unlock()
			g.idle = append(g.idle, guard)
		}
	}
}

func (g *Guards) take() (guard *otherGuard) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if last := len(g.idle) - 1; last >= 0 {
		guard, g.idle = g.idle[last], g.idle[:last]
	}
	return guard
}

type otherGuard struct {
	shell *exec.Cmd
	input io.Writer
}

// startOtherGuard returns nil if it fails.
func startOtherGuard() *otherGuard {
	shell := exec.Command("/bin/sh", "-c", otherGuardScript)
	shell.Env = []string{}         // as in startGuard
	shell.SysProcAttr = inGroup(0) // so that it outlives a kill of this program's group
	input, err := shell.StdinPipe()
	if err != nil || shell.Start() != nil {
		return nil
	}
	return &otherGuard{shell, input}
}

// tell sends a line, and returns false if the shell has ended.
func (g *otherGuard) tell(line any) bool {
	_, err := fmt.Fprintln(g.input, line)
	if err != nil {
		_ = g.shell.Wait() // another program has killed it
	}
	return err == nil
}
