package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/plugin/dev"
)

// userOf returns an empty folder with a shell, for a producer that is not in local mode.
func userOf(t *testing.T, url string) *plugin {
	p := &plugin{t: t, command: &exec.Cmd{Dir: t.TempDir()}}
	p.status.Store(&dev.Status{Producers: []dev.ProducerStatus{{URL: url}}})
	return p
}

func runUntilCleanup(t *testing.T, command *exec.Cmd) {
	require.NoError(t, command.Start())
	t.Cleanup(func() {
		_ = command.Process.Kill() // it may have ended
		_ = command.Wait()
	})
}

// startIntake starts a producer with HTTPS and room for three jobs. The files partner, reader, app and operator have its keys.
func startIntake(t *testing.T) *plugin {
	ports := testport.Free(t, 6)
	p := userOf(t, fmt.Sprint("https://127.0.0.1:", ports[0]))
	testkeys.ServerCertificate(t, p.command.Dir, "jobs.shop.svc")
	p.write("callers", `[{"apiKey":"partner","roles":["Submit"]},{"apiKey":"reader","roles":["Read"]},{"apiKey":"operator","roles":["Operate"]},
		{"apiKey":"app","roles":["Submit","Read"]}]`)
	p.write("app", "secret-app-0123456789abcdefghijkl\n")
	p.write("partner", "secret-partner-0123456789abcdefgh\n")
	p.write("reader", "secret-reader-0123456789abcdefghi\n")
	p.write("operator", "secret-operator-0123456789abcdefg\n")
	producer := p.shell("kubectl workpull " + producerCommandName)
	producer.Env = append(producer.Env, podenv.Producer+"=jobs", podenv.Queue+"="+podenv.QueueMemory, podenv.MaxPending+"=3",
		podenv.ControlPort+"=0", podenv.AdminPort+"=0", podenv.CallersFile+"=callers", podenv.APIKeysDir+"=.", podenv.IntakeTLSDir+"=.")
	for i, name := range []string{podenv.IntakePort, podenv.RemotingPort, podenv.GossipPort, podenv.PeersPort, podenv.LinkPort, podenv.HealthPort} {
		producer.Env = append(producer.Env, fmt.Sprint(name, "=", ports[i]))
	}
	producer.Stderr = t.Output()
	runUntilCleanup(t, producer)
	return p
}

func TestAnIntakeWithKeysAndHTTPS(t *testing.T) {
	t.Parallel()
	const (
		anyone   = "kubectl workpull --url $URL --certificate-authority ca.crt "
		partner  = anyone + "--token-file partner "
		operator = anyone + "--token-file operator "
	)
	p := startIntake(t)
	p.paste(0, partner+"submit jobs -d x --id a --run-at 1h --retry-for 1h")
	out, _ := p.paste(0, operator+"jobs jobs")
	require.Contains(t, out, "scheduled")
	out, report := p.paste(0, anyone+"explain a -o json --token-file reader")
	require.NotContains(t, out, "header")
	require.Contains(t, report, "the role Operate")
	_, report = p.paste(0, anyone+"explain jobs a --token $(cat operator)")
	require.NotContains(t, advice(t, "Run it now: ", report), "secret")
	_, report = p.paste(0, operator+"explain jobs a --tls-server-name jobs.shop.svc")
	p.paste(0, advice(t, "Run it now: ", report))

	address, stop := p.ui("--certificate-authority=ca.crt", "--token-file=operator")
	page, err := http.Get(address + "body?producer=jobs&id=a")
	require.NoError(t, err)
	defer page.Body.Close()
	body, err := io.ReadAll(page.Body)
	require.NoError(t, err)
	require.Equal(t, "x", string(body))
	stop()

	p.write("config", `{current-context: c, contexts: [{name: c, context: {user: u}}], users: [{name: u, user: {tokenFile: operator}}]}`)
	for line, problem := range map[string]string{
		"export KUBECONFIG=config; " + anyone + "top":      "--token-file or --token",
		anyone + "jobs jobs --token secret --retry-for 1h": "--token-file or --token",
		anyone + "top --token ''":                          "the token is empty",
		anyone + "top --token-file $(cat operator)":        "error: the token file cannot be read",
		partner + "submit jobs -d x --wait":                "nothing was submitted",
		partner + "cancel jobs a":                          "Operate",
		partner + "ui":                                     "Read",
		partner + "top --token secret":                     "exclude each other",
		partner + "top --url https://secret@${URL#*//}":    "exclude each other",
		partner + "top --url ${URL#*//}":                   "want a --url with https://",
		partner + "top --tls-server-name other":            "with --tls-server-name",
		"kubectl workpull top --url $URL":                  "with --certificate-authority",
		"kubectl workpull top --url ${URL#*//}":            "https://",
		"kubectl workpull top --token-file partner":        "is for --url",
	} {
		out, report = p.paste(1, line)
		assert.Contains(t, report, problem, line)
		assert.NotContains(t, out+report, "secret", line)
	}

	// Without the role Read, the command cannot know whether the queue still has the jobs of an interrupted run.
	p.paste(0, operator+"cancel jobs a")
	p.paste(0, partner+"submit jobs -d x --id b")
	p.write("three", "1\n2\n3\n")
	const submit = partner + "submit jobs -f three --format lines"
	cut := p.shell(submit)
	notes, err := cut.StderrPipe()
	require.NoError(t, err)
	runUntilCleanup(t, cut)
	for lines := bufio.NewScanner(notes); !strings.HasPrefix(lines.Text(), "Waiting for room"); {
		require.True(t, lines.Scan())
	}
	require.NoError(t, cut.Process.Signal(os.Interrupt))
	require.ErrorContains(t, cut.Wait(), "exit status 130")
	_, report = p.paste(1, submit)
	require.Contains(t, report, "after 2 of 3: add --continue")
	p.paste(0, operator+"cancel jobs --prefix b --yes")
	out, _ = p.paste(0, submit+" --continue")
	require.Equal(t, "3 accepted\n", out)
}

func TestOnlyTheURLGetsTheToken(t *testing.T) {
	t.Parallel()
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Empty(t, r.Header.Get("Authorization"))
		fmt.Fprintf(w, `{"producers":[{"name":"jobs","url":"http://%s"}]}`, r.Host)
	}))
	defer other.Close()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/moved/v1/status":
			http.Redirect(w, r, other.URL, http.StatusTemporaryRedirect)
		case "/echo/v1/status":
			_, _ = io.WriteString(w, `{"authorization":"Bearer secret"}`)
		default:
			fmt.Fprintf(w, `{"producer":"jobs","accepting":"yes","localMode":%q}`, other.URL)
		}
	}))
	defer server.Close()
	for path, status := range map[string]int{"/local": 0, "/moved": 1, "/echo": 1} {
		_, report := userOf(t, server.URL+path).paste(status, "kubectl workpull jobs jobs --url $URL --token secret")
		require.NotContains(t, report, "secret")
	}
}
