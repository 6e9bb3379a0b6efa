package rabbittest

import (
	"fmt"
	"os"
	"sync"
	"testing"
)

// LargeMessages is the setting that allows messages of 128 MiB. That is the default of RabbitMQ 3, while RabbitMQ 4 allows 16 MiB.
const LargeMessages = "max_message_size = 134217728"

// shared has the servers of the package under test, because each takes seconds to start.
var shared = struct {
	sync.Mutex
	servers map[Version]*Server
}{servers: map[Version]*Server{}}

// Shared returns the package's server of a version, which has the setting LargeMessages. The first call starts it.
// TestMain must call RemoveShared.
func Shared(t testing.TB, version Version) *Server {
	t.Helper()
	shared.Lock()
	defer shared.Unlock()
	if shared.servers[version] == nil {
		shared.servers[version] = blank(t, version)
		shared.servers[version].create(t, Options{Settings: []string{LargeMessages}})
	}
	return shared.servers[version]
}

// RemoveShared ends the shared servers and removes their files. An error is printed and fails no test.
func RemoveShared() {
	shared.Lock()
	defer shared.Unlock()
	for _, s := range shared.servers {
		if err := s.remove(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
}
