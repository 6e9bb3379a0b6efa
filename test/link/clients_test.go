//go:build e2e && linux

package link

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
)

const (
	// serviceIP is like the address of a Service: the router chooses a pod for each new connection.
	serviceIP = "10.73.9.9"
	// successorIP is a second address of the producer, which stands for the pod that takes over.
	successorIP = "10.73.1.3"
	// failover is how long a Service leads to a lost pod.
	failover = 8 * time.Second
)

// A request may take an hour, so a call ends only if its client notices the fault. The times are only logged.
func TestClientsFollowAFailover(t *testing.T) {
	loseAndCall := func(method string) func(*user) {
		return func(u *user) {
			u.succeeds(u.begin("submit", "first", 1))
			u.loseNode()
			u.succeeds(u.begin(method, "second", 1))
		}
	}
	withEachClient(t, link{megabits: 20}, map[string]func(*user){
		"a job on a kept connection":   loseAndCall("submit"),
		"a batch on a kept connection": loseAndCall("submitMany"),
		"an upload": func(u *user) {
			call := u.begin("submit", "large", 2*megabyte)
			await.True(u, "the upload has begun", func() bool { return u.carried() > megabyte/4 })
			u.loseNode()
			u.succeeds(call)
		},
		"a wait for a result": func(u *user) {
			u.succeeds(u.begin("submit", "awaited", 1))
			before, call := u.carried(), u.begin("result", "awaited", 0)
			await.True(u, "the request is acknowledged", func() bool { return u.carried() > before })
			u.loseNode()
			answer, err := u.client.Post(intake+"/v1/jobs/awaited/cancel", "", nil)
			require.NoError(u, err)
			require.NoError(u, answer.Body.Close())
			require.Contains(u, u.await(call).Message, "dropped")
		},
		"a new connection without retries": func(u *user) {
			u.retryFor = noRetries
			u.succeeds(u.begin("submitMany", "", -1)) // the process has started
			u.loseNode()
			u.succeeds(u.begin("submitMany", "first", 1))
		},
		"a frozen process": func(u *user) {
			u.replaceProducer(syscall.SIGSTOP, failover)
			u.succeeds(u.begin("submit", "second", 1))
		},
		"a planned change": func(u *user) {
			u.replaceProducer(syscall.SIGTERM, 2*time.Second)
			await.True(u, "the producer stops", func() bool { return u.status().Accepting != "yes" })
			u.succeeds(u.begin("submit", "second", 1))
		},
	})
}

// replaceProducer sends a signal to a producer that the client is connected to. Another one takes over after a time.
func (u *user) replaceProducer(signal syscall.Signal, after time.Duration) {
	u.run(u.producer, 8100, map[string]string{role: "producer", podenv.PodIP: successorIP, podenv.AdminPort: "0", podenv.LinkPort: "7100"}, "", "producer")
	await.True(u, "the successor is ready", func() bool {
		answer, err := u.client.Get("http://" + successorIP + ":8104" + podenv.ReadinessPath)
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
	u.succeeds(u.begin("submit", "first", 1))
	require.NoError(u, u.process.Process.Signal(signal))
	if signal == syscall.SIGSTOP {
		_, err := syscall.Wait4(u.process.Process.Pid, nil, syscall.WUNTRACED, nil)
		require.NoError(u, err)
	}
	u.failOver(successorIP+":8103", after)
}

// Without retries, a call fails if its client takes a living producer for a lost one.
func TestClientsKeepASlowConnection(t *testing.T) {
	withEachClient(t, link{megabits: 3, roundTrip: 300 * time.Millisecond}, map[string]func(*user){
		"uploads share the link": func(u *user) {
			var calls []<-chan outcome
			for _, id := range strings.Fields("a b c d e f") {
				other := &user{system: u.system, drive: u.startDriver(u.language), retryFor: noRetries}
				calls = append(calls, other.begin("submit", id, megabyte/2))
			}
			for _, call := range calls {
				u.succeeds(call)
			}
		},
		"the producer leaves an upload unread": func(u *user) {
			u.retryFor = noRetries
			u.succeeds(u.begin("submit", "first", 1))
			require.NoError(u, u.process.Process.Signal(syscall.SIGSTOP))
			defer time.AfterFunc(15*time.Second, func() { _ = u.process.Process.Signal(syscall.SIGCONT) }).Stop()
			u.succeeds(u.begin("submit", "large", 2*megabyte))
		},
	})
}

// noRetries is a time in seconds that every first request outlasts.
const noRetries = 1e-6

// user is a client's process on the workers' side of the link.
type user struct {
	*system
	language string
	drive    func(call) outcome
	retryFor float64
	lost     time.Time
	outage   time.Duration
}

// call and outcome are parts of the protocol in client/driver_test.go.
type call struct {
	URL            string   `json:"url"`
	RetryFor       float64  `json:"retryFor"`
	RequestTimeout float64  `json:"requestTimeout"`
	Method         string   `json:"method"`
	ID             string   `json:"id"`
	Jobs           []newJob `json:"jobs"`
}

type newJob struct {
	ID   string `json:"id"`
	Text string `json:"text"`
}

type outcome struct{ Message string }

func withEachClient(t *testing.T, l link, cases map[string]func(*user)) {
	programs.Need(t, programs.NFT)
	for name, run := range cases {
		for _, language := range []string{"go", "python", "asyncio", "typescript"} {
			t.Run(name+"/"+language, func(t *testing.T) {
				t.Parallel()
				u := &user{system: start(t, l, false), language: language, retryFor: 3600}
				u.producer.run("ip address add %s/24 dev eth0", successorIP)
				u.router.run("nft add table ip cluster")
				u.router.run("nft add chain ip cluster service { type nat hook prerouting priority -100 ; }")
				u.router.run("%s", route(producerIP+":8003"))
				u.drive = u.startDriver(language)
				run(u)
			})
		}
	}
}

func route(pod string) string {
	return "nft insert rule ip cluster service ip daddr " + serviceIP + " tcp dport 80 dnat to " + pod
}

// loseNode drops the packets of the producer's first address, without a word to either side.
func (u *user) loseNode() {
	u.producer.run(`nft add table ip loss ;
		add chain ip loss in { type filter hook input priority 0 ; } ; add rule ip loss in iif eth0 ip daddr %[1]s drop ;
		add chain ip loss out { type filter hook output priority 0 ; } ; add rule ip loss out oif eth0 ip saddr %[1]s drop`, producerIP)
	u.failOver(successorIP+":8003", failover)
}

// failOver later leads new connections to another pod.
func (u *user) failOver(pod string, after time.Duration) {
	u.lost, u.outage = time.Now(), after
	done := make(chan struct{})
	timer := time.AfterFunc(after, func() {
		defer close(done)
		u.router.run("%s", route(pod))
	})
	u.Cleanup(func() {
		if !timer.Stop() {
			<-done
		}
	})
}

// begin makes a call in the background, with a job of a size. A negative size means no job.
func (u *user) begin(method, id string, size int) <-chan outcome {
	c, ended := call{URL: "http://" + serviceIP, RetryFor: u.retryFor, RequestTimeout: 3600, Method: method, ID: id}, make(chan outcome, 1)
	if size >= 0 {
		c.Jobs = []newJob{{id, strings.Repeat("x", size)}}
	}
	go func() { ended <- u.drive(c) }()
	return ended
}

func (u *user) await(call <-chan outcome) outcome {
	u.Helper()
	o := await.Value(u, "the call ends", call)
	if !u.lost.IsZero() {
		u.Logf("the call ended %.1f s after the fault, and the failover took %s", time.Since(u.lost).Seconds(), u.outage)
	}
	return o
}

func (u *user) succeeds(call <-chan outcome) {
	u.Helper()
	require.Empty(u, u.await(call).Message)
}

func (s *system) startDriver(language string) func(call) outcome {
	folder, err := filepath.Abs("../../client")
	require.NoError(s, err)
	command := exec.Command(os.Args[0])
	switch language {
	case "python":
		command = exec.Command(programs.Path(s, programs.Pip), "-B", folder+"/testdata/driver.py")
	case "asyncio":
		command = exec.Command(programs.Path(s, programs.Aiohttp), "-B", folder+"/testdata/driver.py", "asyncio")
	case "typescript": // inside a copy of the package, the driver can import it by its name
		project := s.TempDir()
		require.NoError(s, errors.Join(os.CopyFS(project, os.DirFS(folder+"/typescript")), os.CopyFS(project, os.DirFS(folder+"/testdata"))))
		command = exec.Command(programs.Path(s, programs.Node), "--experimental-global-webcrypto", project+"/driver.mjs")
	}
	command.Env, command.Stderr = []string{role + "=client", "PYTHONPATH=" + folder + "/python"}, os.Stderr
	in, err := command.StdinPipe()
	require.NoError(s, err)
	out, err := command.StdoutPipe()
	require.NoError(s, err)
	testchild.EndWithParent(command)
	require.NoError(s, s.workers.do(command.Start))
	s.Cleanup(func() { kill(command) })
	calls, outcomes := json.NewEncoder(in), json.NewDecoder(out)
	return func(c call) (o outcome) {
		if err := errors.Join(calls.Encode(c), outcomes.Decode(&o)); err != nil {
			o.Message = "the driver has failed: " + err.Error()
		}
		return o
	}
}

// driveGoClient is the driver of the Go client.
func driveGoClient() {
	ctx, calls := context.Background(), json.NewDecoder(os.Stdin)
	for c := (call{}); calls.Decode(&c) == nil; c = (call{}) {
		// Clients share their connections.
		jobs, err := client.New(c.URL, client.Config{RetryFor: time.Duration(c.RetryFor * float64(time.Second)), RequestTimeout: time.Hour})
		var many []client.Job
		for _, j := range c.Jobs {
			many = append(many, client.Job{ID: j.ID, Body: []byte(j.Text)})
		}
		switch {
		case err != nil:
		case c.Method == "submit":
			_, err = jobs.Submit(ctx, many[0])
		case c.Method == "submitMany":
			_, err = jobs.SubmitMany(ctx, many)
		default:
			_, err = jobs.Result(ctx, c.ID)
		}
		var o outcome
		if err != nil {
			o.Message = err.Error()
		}
		_ = json.NewEncoder(os.Stdout).Encode(o) // the test notices a missing outcome
	}
	os.Exit(0)
}
