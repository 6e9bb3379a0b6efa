package pgtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// Pooler is a PgBouncer in front of all databases of a server. It knows only the superuser.
type Pooler struct {
	server, own string // addresses
}

// Pooler starts a PgBouncer. Settings are lines of pgbouncer.ini, such as
// "pool_mode = transaction". All others have their defaults. It ends with the test.
func (s *Server) Pooler(t testing.TB, settings ...string) *Pooler {
	t.Helper()
	port := testport.Free(t, 1)[0]
	p := &Pooler{server: fmt.Sprint("127.0.0.1:", s.Port), own: fmt.Sprint("127.0.0.1:", port)}
	users := s.write(t, fmt.Sprintf("pooler-%d.users", port), fmt.Sprintf("%q %q\n", Superuser, Password))
	ini := s.write(t, fmt.Sprintf("pooler-%d.ini", port), fmt.Sprintf(`[databases]
* = host=127.0.0.1 port=%d
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %d
unix_socket_dir =
auth_file = %s
%s
`, s.Port, port, users, strings.Join(settings, "\n")))

	cmd := exec.Command(programs.Path(t, programs.PgBouncer), ini)
	cmd.Dir = s.folder
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.owner} // it refuses to run as root
	process, err := testchild.StartServer(cmd, ini+".log", syscall.SIGKILL)
	if err != nil {
		t.Fatalf("start PgBouncer: %v", err)
	}
	t.Cleanup(func() {
		if err := process.End(syscall.SIGKILL); err != nil {
			t.Error(err)
		}
	})
	process.AwaitListening(t, p.own)
	return p
}

// URL returns a URL of the server with the pooler's address in its place.
func (p *Pooler) URL(direct string) string { return strings.Replace(direct, p.server, p.own, 1) }

// write puts a file into the server's folder, for the server's user only, and returns its path.
func (s *Server) write(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(s.folder, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := s.Own(path); err != nil {
		t.Fatal(err)
	}
	return path
}
