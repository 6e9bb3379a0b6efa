package client_test

import (
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testkeys"
)

// TestClients runs one table of cases with each client, against a real producer and worker.
func TestClients(t *testing.T) {
	dir := t.TempDir()
	testkeys.ServerCertificate(t, dir)
	caFile := filepath.Join(dir, "ca.crt")
	for language, start := range map[string]func(*testing.T) driver{
		"go":      goDriver,
		"python":  func(t *testing.T) driver { return processDriver(t, pythonScript(t, "testdata/driver.py")) },
		"asyncio": func(t *testing.T) driver { return processDriver(t, asyncScript(t, "testdata/driver.py", "asyncio")) },
		"typescript": func(t *testing.T) driver {
			node := nodeScript(t, "testdata/driver.mjs")
			node.Env = append(node.Environ(), "NODE_EXTRA_CA_CERTS="+caFile)
			return processDriver(t, node)
		},
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			drive, shared := start(t), newRig(t, nil)
			shared.attach(t)
			for _, c := range slices.Concat(cases, credentialCases, laneCases, keyCases, tagCases, workerJobCases, periodicCases, historyCases) {
				t.Run(c.name, func(t *testing.T) {
					u := &user{t: t, drive: drive, caFile: caFile}
					u.connect(shared)
					c.run(t, u)
				})
			}
		})
	}
}

// user calls a producer through a gateway.
type user struct {
	*rig
	*gateway
	// settings are those of the client. They count until the first call.
	settings call
	// caFile is beside a server certificate of that CA.
	caFile string

	t     *testing.T
	drive driver
}

func (u *user) connect(to *rig) {
	u.rig, u.gateway = to, newGateway(u.t, to.url)
	u.settings.URL = u.gateway.url
}

// begin makes a call in the background.
func (u *user) begin(method, id string, jobs ...newJob) <-chan outcome {
	c, ended := u.settings, make(chan outcome, 1)
	c.Method, c.ID, c.Jobs = method, id, append([]newJob{}, jobs...)
	go func() { ended <- u.drive(c) }()
	return ended
}

func (u *user) call(method, id string, jobs ...newJob) outcome {
	u.t.Helper()
	return await.Value(u.t, method+" returns", u.begin(method, id, jobs...))
}

func (u *user) submit(j newJob) outcome           { return u.call("submit", "", j) }
func (u *user) submitMany(jobs ...newJob) outcome { return u.call("submitMany", "", jobs...) }
func (u *user) get(id string) outcome             { return u.call("get", id) }
func (u *user) result(id string) outcome          { return u.call("result", id) }
func (u *user) cancel(id string) outcome          { return u.call("cancel", id) }

// timesOut asks for a result with a short time limit until the error matches a pattern. The limit grows, for a slow machine.
func (u *user) timesOut(id, pattern string) {
	u.t.Helper()
	u.settings.Limit = 0.05
	await.Until(u.t, "the error "+pattern, func() error {
		o := u.result(id).fails(u.t, "limit", "")
		if u.settings.Limit = min(2*u.settings.Limit, 2); !regexp.MustCompile(pattern).MatchString(o.Message) {
			return errors.New(o.Message)
		}
		return nil
	})
	u.settings.Limit = 0
}

// bothWays submits a job alone and in a batch, and returns the two outcomes of the job.
func (u *user) bothWays(j newJob) []outcome {
	alone, batch := u.submit(j), u.submitMany(j)
	if len(batch.Jobs) == 1 {
		batch = batch.Jobs[0]
	}
	return []outcome{alone, batch}
}

func (o outcome) ok(t *testing.T) outcome {
	t.Helper()
	require.Empty(t, o.Error, o.Message)
	return o
}

func (o outcome) fails(t *testing.T, kind, message string) outcome {
	t.Helper()
	require.Equal(t, kind, o.Error, o.Message)
	require.Contains(t, o.Message, message)
	return o
}

func (o outcome) refused(t *testing.T, status int, state string) outcome {
	t.Helper()
	o.fails(t, "refused", "; wanted "+o.Wanted)
	require.NotEmpty(t, o.Wanted)
	require.Equal(t, []any{status, state}, []any{o.Status, o.State}, o.Message)
	return o
}

// named returns a job for each id, with the id as its body.
func named(ids ...string) (jobs []newJob) {
	for _, id := range ids {
		jobs = append(jobs, newJob{ID: id, Text: id})
	}
	return jobs
}
