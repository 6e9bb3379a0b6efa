package testport

import (
	"net"
	"os/exec"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// A process that is started while a port is tried must not keep that port in use.
func TestPortsAreFreeWhileProcessesStart(t *testing.T) {
	var starts sync.WaitGroup
	defer starts.Wait()
	done := make(chan struct{})
	defer close(done)
	for range 4 {
		starts.Go(func() {
			for {
				select {
				case <-done:
					return
				default:
					_ = exec.Command("/nowhere/" + t.Name()).Run() // forks, and ends at once
				}
			}
		})
	}
	for range 2000 {
		address := net.JoinHostPort("127.0.0.1", strconv.Itoa(Free(t, 1)[0]))
		l, err := net.Listen("tcp", address)
		require.NoError(t, err)
		require.NoError(t, l.Close())
	}
}
