package client_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

// TestFakesAgreeWithTheProducer plays testdata/fake_cases.txt against a producer, and against the fake clients.
//
// A line has a call, and after "=>" its outcome. Jobs run only in the step run, which lists them in order. It lets time pass
// until no job is scheduled. The outcome "unmodeled" means that a producer answers, and a fake raises an error.
func TestFakesAgreeWithTheProducer(t *testing.T) {
	t.Parallel()
	table, err := os.ReadFile("testdata/fake_cases.txt")
	require.NoError(t, err)
	for name, start := range map[string]func(*testing.T) driver{
		"producer":   nil,
		"python":     func(t *testing.T) driver { return processDriver(t, pythonScript(t, "testdata/driver.py")) },
		"typescript": func(t *testing.T) driver { return processDriver(t, nodeScript(t, "testdata/driver.mjs")) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var fake driver
			if start != nil {
				fake = start(t)
			}
			var producers sync.WaitGroup // their starts mostly wait, so they need no place among the parallel tests
			defer producers.Wait()
			for text := range strings.SplitSeq(strings.TrimSpace(string(table)), "\n\n") {
				lines := strings.Split(text, "\n")
				playCase := func(t *testing.T) {
					drive := func(c call) outcome { c.URL, c.Fake = t.Name(), true; return fake(c) }
					if fake == nil {
						drive = scriptedProducer(t)
					}
					for _, line := range lines[1:] {
						step, want, _ := strings.Cut(line, " =>")
						o := drive(parseStep(t, step))
						switch want = strings.TrimSpace(want); {
						case want != "unmodeled":
							require.Equal(t, want, summary(step, o), "%s: %s", step, o.Message+o.Reason)
						case fake == nil:
							o.ok(t)
						default:
							require.Contains(t, o.Message, "a FakeClient does not model")
						}
					}
				}
				if fake == nil {
					producers.Go(func() { t.Run(lines[0][2:], playCase) })
				} else {
					t.Run(lines[0][2:], playCase)
				}
			}
		})
	}
}

// script is the body of a job. Its handler submits Adds, in the run OnRun if that is set. Then it ends as Ends says for that
// run, or as its last entry does: dead, snooze or ok. A join returns the ids and states of its outcomes.
type script struct {
	Adds  []newJob `json:"adds"`
	OnRun int      `json:"onRun"`
	Ends  []string `json:"ends"`
}

func parseStep(t *testing.T, step string) call {
	words, set := strings.Fields(step), map[string]string{}
	for _, word := range words[1:] {
		if name, value, ok := strings.Cut(word, "="); ok {
			set[name] = value
		} else {
			set["id"] = word
		}
	}
	duration := func(name string) time.Duration {
		d, err := time.ParseDuration(cmp.Or(set[name], "0s"))
		require.NoError(t, err)
		return d
	}
	at := func(name string) int64 {
		if set[name] == "" {
			return 0
		}
		return time.Now().Add(duration(name)).Unix()
	}
	body := script{Adds: []newJob{}, Ends: strings.Split(set["ends"], ",")}
	body.OnRun, _ = strconv.Atoi(set["onRun"]) // 0 without one
	for _, id := range strings.FieldsFunc(set["adds"], func(r rune) bool { return r == ',' }) {
		end := map[string]string{"dies": "dead"}[id]
		body.Adds = append(body.Adds, newJob{ID: id, JSON: script{Adds: []newJob{}, Ends: []string{end}}, Tag: cmp.Or(set["to"], set["tag"])})
	}
	j := newJob{
		ID: set["id"], JSON: body, RunAt: at("in"), Deadline: at("deadline"), Timeout: duration("timeout").Seconds(),
		Priority: set["priority"], Group: set["group"], UniqueKey: set["key"], Tag: set["tag"], After: set["after"],
	}
	j.MaxAttempts, _ = strconv.Atoi(set["attempts"]) // 0 without one
	if set["kind"] != "" {
		j.Headers = kind(set["kind"])
	}
	if words[0] == "schedule" {
		j.ID = ""
	}
	return call{
		Method: cmp.Or(map[string]string{"options": "get", "cause": "get", "redrive": "redriveAll", "run": "runAll"}[words[0]], words[0]),
		ID:     set["id"], Jobs: []newJob{j}, Join: set["join"], RunAt: time.Now().Add(time.Hour).Unix(),
		Selection: selection{State: job.State(set["state"]), Prefix: set["prefix"], Tag: set["tag"]},
		Schedule:  schedule{Cron: strings.ReplaceAll(set["cron"], "_", " "), Every: duration("every").Seconds()},
	}
}

// summary writes an outcome as the table does.
func summary(step string, o outcome) string {
	var words []string
	add := func(present bool, parts ...any) {
		if present {
			words = append(words, fmt.Sprint(parts...))
		}
	}
	switch method, _, _ := strings.Cut(step, " "); {
	case o.Error != "":
		add(true, o.Error, " ", o.Status, " ", o.State)
	case method == "options":
		add(true, "in=", time.Until(o.RunAt).Round(time.Hour).Hours(), "h priority=", o.Priority, " timeout=", o.Timeout, " attempts=", o.MaxAttempts)
	case method == "cause":
		add(true, o.Detail)
	case method == "redrive", method == "cancelAll":
		add(true, o.Changed)
	default:
		add(true, o.State, string(o.Base64))
		add(o.Known, "known")
		add(o.Replaced != "", "replaced=", o.Replaced)
		add(o.Kept != "", "kept=", o.Kept)
		add(o.ReplacedBy != "", "replacedBy=", o.ReplacedBy)
		add(len(o.Warnings) > 0, "warning")
		for _, j := range o.Jobs {
			add(true, strings.TrimSuffix(j.ID+":"+j.State, ":"))
		}
		for _, state := range []job.State{job.Scheduled, job.Waiting, job.Running, job.Delayed, job.Dead, job.Confirmed, job.Dropped} {
			add(*o.Counts.Of(state) > 0, state, "=", *o.Counts.Of(state))
		}
	}
	return strings.TrimSpace(strings.Join(words, " "))
}

// scriptedProducer returns a driver for a new producer, which has a worker only during runAll.
func scriptedProducer(t *testing.T) driver {
	r, drive := newRig(t, map[string]string{podenv.AdminPort: freePort(t)}), goDriver(t)
	inHandler, err := client.New("http://127.0.0.1:"+r.environment[podenv.IntakePort], client.Config{Header: http.Header{joboption.WorkerPodHeader: {"worker"}}})
	require.NoError(t, err)
	var mu sync.Mutex
	var ran []outcome
	runs := map[string]int{}
	handle := func(ctx context.Context, j *worker.Job) error {
		mu.Lock()
		defer mu.Unlock()
		ran = append(ran, outcome{ID: j.ID})
		runs[j.ID]++
		return play(ctx, inHandler, j, runs[j.ID])
	}
	return func(c call) outcome {
		if c.URL = r.url; c.Method != "runAll" {
			r.awaitDrops(t)
			return drive(c)
		}
		stop := r.attachHandler(t, handle)
		for next := r.awaitRest(t); next != ""; next = r.awaitRest(t) {
			drive(call{URL: r.url, Method: "reschedule", ID: next, RunAt: 1}).ok(t)
		}
		stop()
		mu.Lock()
		defer mu.Unlock()
		o := outcome{Jobs: ran}
		ran = nil
		return o
	}
}

// play follows a job's script. The drivers in testdata do the same.
func play(ctx context.Context, jobs *client.Client, j *worker.Job, run int) error {
	var s script
	if err := json.Unmarshal(j.Body, &s); err != nil {
		return worker.Dead(err)
	}
	for _, child := range s.Adds {
		if s.OnRun == 0 || s.OnRun == run {
			if _, err := jobs.Submit(ctx, child.inGo()); err != nil {
				return worker.Dead(err)
			}
		}
	}
	switch s.Ends[min(run, len(s.Ends))-1] {
	case "dead":
		return worker.Dead(errors.New("as scripted"))
	case "snooze":
		return worker.Snooze(time.Hour)
	}
	if j.After == "" {
		return nil
	}
	var read []string
	for o, err := range jobs.Outcomes(ctx, j.After) {
		if err != nil {
			return worker.Dead(err)
		}
		read = append(read, o.ID+":"+string(o.State))
	}
	worker.SetResult(ctx, []byte(strings.Join(read, " ")), "text/plain")
	return nil
}

// awaitDrops waits until the jobs that were replaced or canceled have ended.
func (r *rig) awaitDrops(t *testing.T) {
	await.True(t, "the drops are stored", func() bool {
		var page job.Page
		require.NoError(t, r.request(t, "GET", "/v1/jobs", &page))
		return !slices.ContainsFunc(page.Jobs, func(j job.Info) bool { return j.Canceling || j.ReplacedBy != "" })
	})
}

// awaitRest waits until no job can run unless time passes. It returns the id of the next scheduled job, if there is one.
func (r *rig) awaitRest(t *testing.T) (next string) {
	await.True(t, "no job can run", func() bool {
		var page job.Page
		require.NoError(t, r.request(t, "GET", "/v1/jobs", &page))
		later := slices.DeleteFunc(slices.Clone(page.Jobs), func(j job.Info) bool { return j.State != job.Scheduled })
		if next = ""; len(later) > 0 {
			next = slices.MinFunc(later, func(a, b job.Info) int { return a.Due.Compare(b.Due) }).ID
		}
		return !slices.ContainsFunc(page.Jobs, func(j job.Info) bool {
			awaits := j.After != "" && slices.ContainsFunc(later, func(member job.Info) bool { return member.Tag == j.After })
			return j.State == job.Running || j.State == job.Waiting && (!awaits || j.Detail != job.AwaitsTag)
		})
	})
	return next
}
