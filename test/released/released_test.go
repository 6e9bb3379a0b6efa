//go:build e2e

package released

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
)

// scenario is a file of steps, and the programs that run them.
type scenario struct {
	name, steps string
	// parts are those that are replaced. Each is a variable of the commands, and holds the folder of a side.
	parts string
	// servers are the commands that run during the steps. The first serves the API.
	servers []string
}

const (
	producer  = `WORKPULL_HEALTH_PORT=$producer_health WORKPULL_REMOTING_PORT=$WORKPULL_PRODUCER_PORT exec "$producer/workpull" producer`
	localMode = `exec env -i PATH="$PATH" "$producer/kubectl-workpull" dev -f "$testdata/local.yaml" --port $WORKPULL_ADMIN_PORT --run workers="'$worker/program' worker"`
	goWorker  = `exec "$worker/program" worker`
	agent     = `exec "$worker/workpull" worker`
)

var scenarios = []scenario{
	{"plug-in", "plugin", "plugin producer", []string{producer, goWorker}},
	{"files", "files", "plugin producer", []string{producer, goWorker}},
	{"flags", "flags", "plugin", nil},
	{"routes", "routes", "producer", []string{producer, goWorker}},

	{"go-client", "client", "library producer", []string{producer, goWorker}},
	{"python-client", "client", "library producer", []string{producer, goWorker}},
	{"typescript-client", "client", "library producer", []string{producer, goWorker}},

	{"go-worker", "worker", "worker producer", []string{producer, goWorker}},
	{"go-member", "worker", "worker producer", []string{producer, "WORKPULL_MEMBERSHIP=Member WORKPULL_SEEDS=127.0.0.1:$WORKPULL_GOSSIP_PORT " +
		"WORKPULL_GOSSIP_PORT=$member_gossip WORKPULL_PEERS_PORT=$member_peers " + goWorker}},
	{"local-mode", "worker", "worker producer", []string{localMode}},
	{"exec-handler", "worker", "worker producer", []string{producer, agent + ` -- sh "$testdata/handler.sh"`}},
	{"http-handler", "worker", "worker producer", []string{producer, "WORKPULL_HANDLER_STOPS_ON_CLOSE=true " + agent, `exec python3 "$testdata/handler.py" http`}},
	{"pull-handler", "worker", "worker producer", []string{producer, "WORKPULL_HANDLER=pull " + agent, `exec python3 "$testdata/handler.py" pull`}},
	{"python-serve", "worker", "library worker producer", []string{producer, agent, `exec python3 "$testdata/serve.py"`}},
	{"typescript-serve", "worker", "library worker producer", []string{producer, agent, `typescript "$testdata/serve.mjs"`}},
}

// accepted has patterns of the intended differences from the release, each with its reason.
// They are matched against "test: step: difference".
var accepted = []string{
	// A dead job that is dropped counts as canceled.
	`routes/.*/v1/status: stdout\[0\]\.canceled was "1", and is "2"`,
}

func TestReleased(t *testing.T) {
	programs.Need(t, programs.Git, programs.Curl, programs.Python, programs.Node)
	require.NotEmpty(t, os.Getenv("RELEASED"), "RELEASED is not set: run `make test-released`")
	released, current := build(t, os.Getenv("RELEASED")), build(t, os.Getenv("CURRENT"))
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			steps := record(t, s, released)
			for _, replaced := range combinations(strings.Fields(s.parts)) {
				t.Run("new-"+strings.Join(replaced, "-"), func(t *testing.T) {
					replay(t, start(t, s, released, current, replaced), steps)
				})
			}
		})
	}
}

// step is a command, and its outcome with the release.
type step struct {
	command string
	want    outcome
}

// record runs a scenario with the release alone.
func record(t *testing.T, s scenario, released side) (steps []step) {
	text, err := os.ReadFile(filepath.Join("testdata", s.steps+".steps"))
	require.NoError(t, err)
	system := start(t, s, released, released, nil)
	defer system.stop()
	for line := range strings.SplitSeq(string(text), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		command := strings.TrimLeft(line, "!? ")
		switch got := system.run(command); {
		case line[0] == '?' && got.status != 0:
			t.Logf("not compared, because the release refuses it: %s", command)
		case (line[0] == '!') != (got.status != 0):
			t.Errorf("%s: the release exits with %d\n%s%s", line, got.status, got.stdout, got.stderr)
		default:
			steps = append(steps, step{command, got})
		}
	}
	return steps
}

func replay(t *testing.T, system *system, steps []step) {
	for _, step := range steps {
		for _, difference := range step.want.differences(system.run(step.command)) {
			text := step.command + ": " + difference
			if !slices.ContainsFunc(accepted, func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(t.Name() + ": " + text) }) {
				t.Error(text)
			}
		}
	}
}

// combinations returns each selection of at least one part.
func combinations(parts []string) [][]string {
	all := [][]string{nil}
	for _, part := range parts {
		for _, others := range all {
			all = append(all, slices.Concat(others, []string{part}))
		}
	}
	return all[1:]
}
