package main

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
)

// withDatabase gives the application a PostgreSQL server. settings are further members of Django's DATABASES, in JSON.
func (a application) withDatabase(settings string) *pgtest.Server {
	server := pgtest.New(a.t)
	c, err := pgx.ParseConfig(server.Database(a.t))
	require.NoError(a.t, err)
	server.Exec(a.t, c.Database, fmt.Sprintf("CREATE TABLE orders (id bigserial PRIMARY KEY, name text); ALTER TABLE orders OWNER TO %q", c.User))
	a.write("database", fmt.Sprintf(`{"NAME": %q, "HOST": %q, "PORT": %d, "USER": %q, "PASSWORD": %q %s}`,
		c.Database, c.Host, c.Port, c.User, c.Password, settings))
	return server
}

func TestFrameworksRunDjangosTasksAsTheGuideSays(t *testing.T) {
	t.Parallel()
	const gevent = "from gevent import monkey; monkey.patch_all()\n"
	for name, c := range map[string]struct {
		class           string
		concurrency     int
		options, prefix string // for settings.py and manage.py
	}{
		"default": {"Default", 1, "", ""},
		"retry":   {"Retry", 1, `TASKS["default"]["OPTIONS"]["RETRY"] = True`, ""},
		"hook":    {"Hook", 1, `TASKS["default"]["OPTIONS"]["AROUND"] = "shop.tasks.hook"`, ""},
		"threads": {"Threads", 8, "", ""},

		"gevent":       {"Threads", 8, "", gevent},
		"gevent alone": {"Threads.test_queries_and_event_loops", 1, "", gevent},
	} {
		t.Run(name, func(t *testing.T) {
			a := newApplication(t, c.concurrency)
			manage, err := os.ReadFile(filepath.Join(a.dir, "manage.py"))
			require.NoError(t, err)
			a.write("manage.py", c.prefix+string(manage))
			a.withDatabase("")
			p := a.serve(a.withBackend(c.options))
			a.run("TASKS_URL=" + p.url() + " python3 check_tasks.py " + c.class)
			require.NotContains(t, p.log(), "hunter")
		})
	}
}

// withBackend sets the backend up as the guide says, with further lines for settings.py, and returns the worker's command.
func (a application) withBackend(options string) string {
	const page, heading = "django.md", "Set up the backend"
	settings, err := os.ReadFile(filepath.Join(a.dir, "shop/settings.py"))
	require.NoError(a.t, err)
	a.write("shop/settings.py", string(settings)+printed(a.t, page, heading, "python")+options)
	return firstMatch(a.t, printed(a.t, page, heading, "sh"), " -- (.*)")
}

func TestFrameworksRunPeriodicAndJoinedTasksAsTheGuideSays(t *testing.T) {
	a := newApplication(t, 1)
	a.withDatabase("")
	a.write("shop/counting.py", printed(t, "django.md", "Debounce and join tasks", "python"))
	manifest, err := os.ReadFile(filepath.Join(a.dir, "all.yaml"))
	require.NoError(t, err)
	_, entries, _ := strings.Cut(printed(t, "django.md", "Run a task periodically", "yaml"), "- ")
	periodic := "spec: {periodic: [" + strings.ReplaceAll(strings.TrimSpace(entries), "\n    - ", ", ") + "], "
	a.write("all.yaml", strings.Replace(string(manifest), "spec: {", periodic, 1))
	p := start(t, a.dir, "--run=mailers=until [ -s url ]; do sleep 0.1; done; TASKS_URL=$(cat url) exec "+a.withBackend(""))
	a.write("url", p.url())
	a.run("TASKS_URL=" + p.url() + " python3 check_tasks.py Recipes")
}

func TestFrameworksKeepDjangosConnectionsUsable(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		concurrency int
		settings    string
	}{
		"defaults":    {8, ""},
		"kept":        {8, `, "CONN_MAX_AGE": null, "CONN_HEALTH_CHECKS": true`},
		"main thread": {1, `, "CONN_MAX_AGE": null, "CONN_HEALTH_CHECKS": true`},
		"pool":        {8, `, "CONN_HEALTH_CHECKS": true, "OPTIONS": {"pool": true}`},
	} {
		t.Run(name, func(t *testing.T) {
			a := newApplication(t, c.concurrency)
			server := a.withDatabase(c.settings)
			p := a.serve("python3 orm.py")
			// These jobs have one attempt, so none may meet a broken connection.
			requireOrders := func(round, name, want string) {
				var ids []string
				for n := range 3 * 2 * c.concurrency {
					ids = append(ids, fmt.Sprint(round, "-", n))
					p.submitKind(ids[n], []string{"plain", "async", "thread"}[n%3], name, oneAttempt)
				}
				for _, id := range ids {
					p.requireResult(id, want, jsonType)
				}
			}
			p.submitKind("created", "create", "", nil)
			p.awaitJob("created", "confirmed")
			requireOrders("first", "created", "1")

			require.NoError(t, server.Stop())
			require.NoError(t, server.Start())
			requireOrders("restarted", "created", "1")

			for n := range max(c.concurrency/2, 1) {
				p.submitKind(fmt.Sprint("forever-", n), "forever", "", timesOut)
			}
			for n := range max(c.concurrency/2, 1) {
				p.awaitJob(fmt.Sprint("forever-", n), "dead")
			}
			requireOrders("interrupted", "created", "1")

			p.submitKind("pipeline", "pipeline", "", oneAttempt)
			p.awaitJob("pipeline", "confirmed")

			// The long queries would take ten minutes.
			for _, kind := range []string{"long", "long-atomic", "long-async", "long-thread", "long-fetch", "nested"} {
				p.submitKind(kind, kind, "", map[string]string{"Workpull-Timeout": "1s", "Workpull-Max-Attempts": "1"})
				require.Contains(t, p.awaitJob(kind, "dead").Reason, "timed out")
			}
			p.submitKind("active", "active", "", nil)
			p.requireResult("active", "0", jsonType)

			// The transaction is either interrupted and rolled back, or commits and counts.
			p.submitKind("slow", "slow", "", timesOut)
			_, _, slow := fetch(t, http.MethodGet, p.url()+"/v1/jobs/slow?wait=1m")
			state := firstMatch(t, slow, `"state":\s*"(\w+)"`)
			requireOrders("late", "slow", map[string]string{"confirmed": "1", "dead": "0"}[state])
			t.Log("the slow job is", state)
			require.NotContains(t, p.log(), "has not stopped")
		})
	}
}

func TestFrameworksTestDjangosTasksWithoutAProducer(t *testing.T) {
	const page, heading = "django.md", "Test without a Producer"
	a := newApplication(t, 1)
	a.withDatabase("")
	a.withBackend(printed(t, page, heading, "python"))
	a.write("shop/counting.py", printed(t, page, "Debounce and join tasks", "python"))
	a.write("printed_test.py", printedWith(t, page, "class CountTest"))
	a.run("python3 check_fake.py")
}
