// Package rabbittest runs the RabbitMQ servers that `make brokers-setup` installs. Each has its own folder and
// its own epmd, and listens only on loopback. No service of the system is used.
//
// The tests of a package share one server of each version, and each test has a virtual host there:
//
//	func TestMain(m *testing.M) {
//		defer rabbittest.RemoveShared()
//		m.Run()
//	}
//
//	func TestQueue(t *testing.T) {
//		url := rabbittest.Shared(t, rabbittest.V4).VirtualHost(t).URL
//
// A test that ends or changes its server starts one with New. With -short, both skip the test.
package rabbittest

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// Version is a major version of RabbitMQ.
type Version programs.Program

// The versions that the relay is tested with.
const (
	V3 = Version(programs.RabbitMQ3)
	V4 = Version(programs.RabbitMQ4)
)

// The administrator of each server.
const (
	User     = "tester"
	Password = "correct-horse"
)

const cookie = ".erlang.cookie"

// Options change a server from RabbitMQ's defaults.
type Options struct {
	// Settings are lines of rabbitmq.conf.
	Settings []string
	// Plugins are enabled. If a plugin listens, Settings must give it a port of 127.0.0.1.
	Plugins []string
}

// Server is one RabbitMQ node. It keeps its port and its data when it is started again.
type Server struct {
	// Address is the host and port of AMQP.
	Address string

	version            Version
	program, folder    string
	node, secret       string // its name in Erlang, and the cookie
	epmdPort, nodePort int
	epmd, process      *testchild.Server
	hosts              atomic.Int64
}

// New starts a server that ends with the test.
func New(t testing.TB, version Version, options Options) *Server {
	t.Helper()
	s := blank(t, version)
	t.Cleanup(func() { require.NoError(t, s.remove()) })
	s.create(t, options)
	return s
}

func blank(t testing.TB, version Version) *Server {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts RabbitMQ")
	}
	program, ports := programs.Path(t, programs.Program(version)), testport.Free(t, 3)
	folder, err := os.MkdirTemp("", "workpull-rabbitmq-")
	require.NoError(t, err)
	return &Server{Address: fmt.Sprint("127.0.0.1:", ports[0]), version: version, program: program, folder: folder,
		node: "rabbit@localhost", secret: rand.Text(), epmdPort: ports[1], nodePort: ports[2]}
}

func (s *Server) create(t testing.TB, options Options) {
	t.Helper()
	s.configure(t, options)
	var err error
	s.epmd, err = testchild.StartServer(s.command(s.erlang("epmd"), s.nodePort), s.file("log"), syscall.SIGKILL)
	require.NoError(t, err)
	s.epmd.AwaitListening(t, fmt.Sprint("127.0.0.1:", s.epmdPort))
	s.Start(t)
}

// Join starts another node in the cluster of a server from New. It ends with the test, and has the default options.
func (s *Server) Join(t testing.TB) *Server {
	t.Helper()
	other := blank(t, s.version)
	t.Cleanup(func() { require.NoError(t, other.remove()) })
	other.node, other.secret, other.epmdPort = fmt.Sprintf("rabbit%d@localhost", other.nodePort), s.secret, s.epmdPort
	other.configure(t, Options{})
	other.Start(t)
	other.Ctl(t, "join_cluster", s.node) // only RabbitMQ 4 does this without stop_app
	return other
}

func (s *Server) configure(t testing.TB, options Options) {
	t.Helper()
	settings := append([]string{"listeners.tcp.1 = " + s.Address, "default_user = " + User, "default_pass = " + Password}, options.Settings...)
	for name, text := range map[string]string{
		"rabbitmq.conf":   strings.Join(settings, "\n") + "\n",
		"enabled_plugins": "[" + strings.Join(options.Plugins, ",") + "].\n",
		cookie:            s.secret,
	} {
		require.NoError(t, os.WriteFile(s.file(name), []byte(text), 0o600))
	}
}

func (s *Server) file(name string) string { return filepath.Join(s.folder, name) }

func (s *Server) erlang(program string) string {
	return filepath.Join(filepath.Dir(s.program), "../../erlang/bin", program)
}

// command prepares a program of RabbitMQ or Erlang. If the program is an Erlang node, it listens on nodePort.
func (s *Server) command(program string, nodePort int, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir = s.folder
	cmd.Env = []string{
		"HOME=" + s.folder, "LANG=C.UTF-8", "PATH=" + s.erlang("") + ":/usr/bin:/bin",
		"ERL_EPMD_ADDRESS=127.0.0.1", fmt.Sprint("ERL_EPMD_PORT=", s.epmdPort),
		// The flags also reach the nodes that RabbitMQ starts for a moment. One scheduler without busy waiting saves CPU time.
		fmt.Sprintf("ERL_AFLAGS=+S 1:1 +SDcpu 1:1 +sbwt none +sbwtdcpu none +sbwtdio none -start_epmd false "+
			"-kernel inet_dist_use_interface {127,0,0,1} inet_dist_listen_min %[1]d inet_dist_listen_max %[1]d", nodePort),
		fmt.Sprint("RABBITMQ_DIST_PORT=", nodePort),
		fmt.Sprint("RABBITMQ_CTL_DIST_PORT_MIN=", nodePort), fmt.Sprint("RABBITMQ_CTL_DIST_PORT_MAX=", nodePort),
		"RABBITMQ_SCHEDULER_BIND_TYPE=u", // or else all servers are bound to the first processor
		"RUNNING_UNDER_SYSTEMD=true",     // the script then becomes the server's process, and so signals reach the server
		"RABBITMQ_NODENAME=" + s.node, "RABBITMQ_LOGS=-", "RABBITMQ_LOG_BASE=" + s.folder, "RABBITMQ_MNESIA_BASE=" + s.file("data"),
		"RABBITMQ_CONFIG_FILE=" + s.file("rabbitmq.conf"), "RABBITMQ_ENABLED_PLUGINS_FILE=" + s.file("enabled_plugins"),
		// These do not exist. Naming them keeps the system's files out.
		"RABBITMQ_CONF_ENV_FILE=" + s.file("env.conf"), "RABBITMQ_ADVANCED_CONFIG_FILE=" + s.file("advanced.config"),
		"RABBITMQ_CONFIG_FILES=" + s.file("conf.d"),
	}
	return cmd
}

// Start starts a server that has ended, and returns when it accepts connections.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	var err error
	s.process, err = testchild.StartServer(s.command(s.program, s.nodePort), s.file("log"), syscall.SIGKILL)
	require.NoError(t, err)
	s.process.AwaitListening(t, s.Address)
}

// Stop ends the server in order.
func (s *Server) Stop(t testing.TB) { require.NoError(t, s.process.End(syscall.SIGTERM)) }

// Kill ends the server with SIGKILL.
func (s *Server) Kill(t testing.TB) { require.NoError(t, s.process.End(syscall.SIGKILL)) }

// Log returns what the server has written so far.
func (s *Server) Log() string { return s.process.Log() }

// Erlang's helper processes end when their pipes to the server close.
func (s *Server) remove() error {
	return errors.Join(s.process.End(syscall.SIGKILL), s.epmd.End(syscall.SIGKILL), os.RemoveAll(s.folder))
}
