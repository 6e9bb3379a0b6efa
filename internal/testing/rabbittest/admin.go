package rabbittest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// Ctl runs rabbitmqctl and returns its output. Each call takes about a second of CPU time.
func (s *Server) Ctl(t testing.TB, args ...string) string {
	t.Helper()
	return run(t, s.command(filepath.Join(filepath.Dir(s.program), "rabbitmqctl"), testport.Free(t, 1)[0], append([]string{"--silent"}, args...)...))
}

// Eval evaluates an Erlang expression in the server and returns its value. It takes only milliseconds.
func (s *Server) Eval(t testing.TB, expression string) string {
	t.Helper()
	cmd := s.command(s.erlang("erl_call"), 0, "-address", fmt.Sprint("127.0.0.1:", s.nodePort), "-R", "-e", "-timeout", "120")
	cmd.Stdin = strings.NewReader(expression + ".\n")
	output := run(t, cmd)
	value, ok := strings.CutPrefix(output, "{ok, ")
	require.True(t, ok, "%s: %s", expression, output)
	return strings.TrimSuffix(value, "}")
}

func run(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	testchild.EndWithParent(cmd)
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s: %s", cmd, output)
	return strings.TrimSpace(string(output))
}

// VirtualHost keeps the queues of one test apart from those of the others.
type VirtualHost struct {
	Name string
	// URL has the administrator's name and password.
	URL string

	server *Server
}

// VirtualHost creates an empty virtual host, in which the administrator may do everything.
func (s *Server) VirtualHost(t testing.TB) *VirtualHost {
	t.Helper()
	name := fmt.Sprint("test-", s.hosts.Add(1))
	s.Eval(t, fmt.Sprintf(`ok = rabbit_vhost:add(<<%[1]q>>, <<%[2]q>>),
		ok = rabbit_auth_backend_internal:set_permissions(<<%[2]q>>, <<%[1]q>>, <<".*">>, <<".*">>, <<".*">>, <<%[2]q>>)`, name, User))
	return &VirtualHost{Name: name, URL: fmt.Sprintf("amqp://%s:%s@%s/%s", User, Password, s.Address, name), server: s}
}

// At returns the virtual host as another node of its cluster serves it.
func (h *VirtualHost) At(node *Server) *VirtualHost {
	return &VirtualHost{Name: h.Name, URL: strings.Replace(h.URL, h.server.Address, node.Address, 1), server: node}
}

// Messages counts the messages of a queue, including those that are delivered and not yet acknowledged.
// It asks the queue's process, because rabbitmqctl and the HTTP API report counts that may be seconds old.
func (h *VirtualHost) Messages(t testing.TB, queue string) int {
	t.Helper()
	n, err := strconv.Atoi(h.server.Eval(t, fmt.Sprintf(`
		{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<%q/utf8>>)),
		case amqqueue:get_type(Q) of
			rabbit_quorum_queue -> {ok, N, _} = ra:consistent_query(setelement(2, amqqueue:get_pid(Q), node()), fun rabbit_fifo:query_messages_total/1, 60000), N;
			_ -> proplists:get_value(messages, rabbit_amqqueue:info(Q, [messages]))
		end`, h.Name, queue)))
	require.NoError(t, err)
	return n
}
