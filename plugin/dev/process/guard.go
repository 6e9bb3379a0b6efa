package process

import (
	"os/exec"
	"strconv"
)

// otherGuardScript kills the process group $0 when its stdin closes, which happens however this program ends.
const otherGuardScript = `read line; kill -s KILL -- "-$0"`

// Guard kills a process group if this program ends before release is called. It is for groups that Start has not
// made. If /bin/sh cannot be started, the group has no guard.
func Guard(group int) (release func()) {
	guard := exec.Command("/bin/sh", "-c", otherGuardScript, strconv.Itoa(group))
	guard.Env = []string{}         // as in startGuard
	guard.SysProcAttr = inGroup(0) // so that it outlives a kill of this program's group
	if _, err := guard.StdinPipe(); err != nil || guard.Start() != nil {
		return func() {}
	}
	return func() {
		_ = guard.Process.Kill()
		_ = guard.Wait() // it was killed
	}
}
