package client_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

var historyCases = []clientCase{
	{"a failed job has a timeline and a log, and can be copied and erased", func(t *testing.T, u *user) {
		r := newLaneRig(t)
		u.connect(r)
		r.attachHandler(t, func(ctx context.Context, j *worker.Job) error {
			if worker.SetResult(ctx, j.Body, j.ContentType); j.ID != "a/1" {
				return nil
			}
			fmt.Fprintln(worker.Log(ctx), "Grüße")
			return worker.Dead(errors.New("no disk"))
		})
		u.submit(newJob{ID: "a/1", Text: "Müller", Headers: kind("mail.send"), Group: "17", Tag: "t", MaxAttempts: 3, Timeout: 90}).ok(t)
		u.result("a/1").refused(t, 410, "dead")
		steps := u.call("timeline", "a/1").ok(t).Steps
		run := steps[len(steps)-2]
		require.Equal(t, []any{job.RunDead, "no disk", true, job.StepDead}, []any{run.Outcome, run.Reason, run.HasLog, steps[len(steps)-1].Kind})
		logs := u.call("logs", "a/1").ok(t).Logs
		require.Len(t, logs, 1)
		require.Equal(t, "Grüße\n", logs[0].Text)

		id := u.call("submitLike", "a/1").ok(t).ID
		require.Equal(t, "Müller", string(u.result(id).ok(t).Base64))
		require.Equal(t, "mail.send", u.get(id).ok(t).Kind)
		require.Equal(t, []string{id}, u.selected("list", selection{Group: "17", State: job.Confirmed}).ok(t).ids())

		u.call("erase", id).ok(t)
		u.call("submitLike", id).refused(t, 410, "")
		u.selected("eraseAll", selection{}).fails(t, "other", "the selection is empty; wanted")
		require.Equal(t, 1, u.selected("eraseAll", selection{Group: "17"}).ok(t).Changed)
		require.Equal(t, job.Erased, u.get("a/1").ok(t).Detail)
		require.Empty(t, u.call("logs", "a/1").ok(t).Logs)
		for _, method := range []string{"timeline", "logs", "submitLike", "erase"} {
			require.Equal(t, 404, u.call(method, "unknown").Status, method)
		}
	}},
	{"an application pauses and resumes a lane", func(t *testing.T, u *user) {
		u.connect(newLaneRig(t))
		u.submit(newJob{ID: "a", Text: "x", Lane: "mails"}).ok(t)
		u.call("pauseLane", "mails").ok(t)
		require.Equal(t, job.LanePaused, u.get("a").ok(t).Detail)
		u.call("resumeLane", "mails").ok(t)
		require.NotEqual(t, job.LanePaused, u.get("a").ok(t).Detail)
		u.call("resumeLane", "pages").refused(t, 409, "")
		u.call("pauseLane", "mials").refused(t, 404, "")
		u.call("pauseLane", "a/b").fails(t, "other", "wanted 1 to 63 letters")
	}},
}
