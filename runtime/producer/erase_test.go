package producer

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/worker"
)

// erases follows an erasure to its end.
func (r *running) erases(t *testing.T, selection string) (sum job.Erasure) {
	t.Helper()
	for more := true; more; more = sum.Next != "" {
		sum.Add(decoded[job.Erasure](t, r, "POST", "/v1/erase?"+selection+"&after="+sum.Next))
	}
	return sum
}

// backedUp reports which of some texts a backup of the running producer's queue has.
func backedUp(t *testing.T, set map[string]string, texts []string) (found []string) {
	t.Helper()
	var file bytes.Buffer
	if set[podenv.Queue] == podenv.QueuePostgres {
		file.Write(pgtest.Shared(t).PlainDump(t, databaseOf(set[podenv.QueueURL])))
	} else {
		m, err := pebble.Maintain(set[podenv.QueueDir])
		require.NoError(t, err)
		defer m.Close()
		w := watch(t, set[podenv.ControlPort])
		_, err = m.Backup(&file, "", func(token string) (int, error) { return w.Checkpoint(t.Context(), token) })
		require.NoError(t, err)
	}
	has := func(part []byte) bool {
		return bytes.Contains(file.Bytes(), part) || bytes.Contains(file.Bytes(), hex.AppendEncode(nil, part))
	}
	for _, text := range texts {
		for i := 0; i+15 <= len(text); i++ { // compression may break a text up
			if part := []byte(text[i : i+15]); has(part) || has(base64.StdEncoding.AppendEncode(nil, part)) {
				found = append(found, text)
				break
			}
		}
	}
	return found
}

// tellAll copies a job's words into its result, its log and its error. The first word says how it ends.
func tellAll(ctx context.Context, j *worker.Job) error {
	words := strings.Fields(string(j.Body))
	fmt.Fprintln(worker.Log(ctx), string(j.Body))
	worker.SetResult(ctx, j.Body, "text/plain")
	switch {
	case words[0] == "run":
		<-ctx.Done()
		return errors.New(string(j.Body))
	case words[0] == "die":
		return worker.Dead(errors.New(string(j.Body)))
	case words[0] == "fail", words[0] == "stumble" && j.Attempt == 1:
		return errors.New(string(j.Body))
	}
	return nil
}

func erasedOutcome(id string, state State) job.Outcome {
	return job.Outcome{ID: id, State: state, Detail: job.Erased, ResultError: "the job was erased"}
}

func TestAnErasedGroupLeavesNoByteInABackup(t *testing.T) {
	eachDurableQueue(t, erasesAGroup(false))
}

func TestAnErasureFindsWhatAnEarlierProducerHasStored(t *testing.T) {
	eachDurableQueue(t, erasesAGroup(true))
}

func erasesAGroup(afterARestart bool) func(*testing.T, map[string]string) {
	return func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort], set[podenv.ControlPort] = free(t), free(t), free(t)
		set[podenv.Backoff], set[podenv.BackoffMax] = "1h", "1h"
		_, r, admin := withAdmin(t, set)
		stop := workerPod(t, set, "one", tellAll)
		var secrets []string
		secret := func() string {
			secrets = append(secrets, rand.Text()[:8]+" "+rand.Text()[:8]+" "+rand.Text()[:8]+" "+rand.Text()[:8]) // a longer word would be masked
			return secrets[len(secrets)-1]
		}
		submit := func(id, action string, state State, header ...string) {
			header = append(header, "Workpull-Group", "17", "Workpull-Header-Name", secret())
			r.call(t, "POST", "/v1/jobs?id="+id, action+" "+secret(), header...).hasCode(t, 202)
			r.becomes(t, id, state)
		}
		other := rand.Text()
		r.call(t, "POST", "/v1/jobs?id=other", "succeed "+other, "Workpull-Group", "18", tagHeader, "all").hasCode(t, 202)
		submit("done", "succeed", Done)
		submit("member", "succeed", Done, tagHeader, "all")
		submit("dead", "die", Dead, tagHeader, "all")
		require.Contains(t, admin.call(t, "GET", "/v1/jobs/dead/logs", "").body, secrets[len(secrets)-1])
		submit("dropped", "die", Dead)
		r.answers(t, 200, "POST", "/v1/jobs/dropped/drop", "")
		submit("stumbled", "stumble", job.Delayed)
		r.answers(t, 202, "POST", "/v1/jobs/stumbled/redrive", "")
		r.becomes(t, "stumbled", Done)
		submit("delayed", "fail", job.Delayed)
		submit("scheduled", "succeed", job.Scheduled, runAt, "1h", tagHeader, "all")
		r.call(t, "POST", "/v1/jobs?id=join", "run", afterHeader, "all").hasCode(t, 202)
		submit("redriven", "die", Dead)
		submit("running", "run", job.Running)
		submit("waiting", "run", job.Waiting)
		r.answers(t, 202, "POST", "/v1/jobs/redriven/redrive", "")
		r.putEntry(t, "report", `{"every":"24h","group":"17","text":"`+secret()+`"}`)
		r.putEntry(t, "others", `{"every":"24h","group":"18"}`)
		require.Equal(t, secrets, backedUp(t, set, secrets))
		if afterARestart {
			stop()
			require.NoError(t, r.stop())
			_, r, admin = withAdmin(t, set)
			require.Len(t, decoded[job.Logs](t, admin, "GET", "/v1/jobs/redriven/logs").Logs, 1)
		}

		require.Equal(t, job.Erasure{Changed: 10, Entries: 1}, admin.erases(t, "group=17"))
		require.Equal(t, []string{other}, backedUp(t, set, append(secrets, other)))
		require.Zero(t, admin.erases(t, "group=17"))
		await.True(t, "the join is released", func() bool { return r.job(t, "join").Detail != job.AwaitsTag })
		stop()
		require.NoError(t, r.stop())

		_, r, admin = withAdmin(t, set)
		require.Equal(t, []job.Outcome{
			{ID: "other", State: Done, Body: []byte("succeed " + other), ContentType: "text/plain"},
			erasedOutcome("member", Done), erasedOutcome("dead", Dropped), erasedOutcome("scheduled", Dropped),
		}, r.outcomes(t, "all"))
		for id := range strings.FieldsSeq("done member dead dropped stumbled delayed scheduled redriven running waiting") {
			j := r.job(t, id)
			require.Equal(t, job.Info{ID: id, State: j.State, Detail: job.Erased, Confirmed: j.Confirmed, Ended: j.Ended}, j)
			for _, part := range []string{"result", "body", "copy"} {
				admin.call(t, "GET", "/v1/jobs/"+id+"/"+part, "").isGone(t, "was erased")
			}
			require.Empty(t, decoded[job.Logs](t, admin, "GET", "/v1/jobs/"+id+"/logs").Logs, id)
			require.Empty(t, decoded[job.Timeline](t, admin, "GET", "/v1/jobs/"+id+"/timeline").Steps, id)
		}
		r.call(t, "POST", "/v1/jobs?id=done", "another body").hasCode(t, 409)
		require.Equal(t, []string{"join", "other"}, listed(t, admin, "state=all"))
		require.Len(t, r.entries(t), 1)
		require.Equal(t, []string{other}, backedUp(t, set, append(secrets, other)))
	}
}

func TestAnErasureGoesOnInPartsAndLeavesTheNeighbors(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r, admin := withAdmin(t, set)
		var file strings.Builder
		for n := range 1200 {
			fmt.Fprintf(&file, `{"id":"%d","text":"succeed %[1]d","group":"%d","tag":%q,"runAt":%q}`+"\n", n, n%2, []string{"a", "b", "c"}[n%3], []string{"0s", "1h"}[n/800])
		}
		r.batch(t, file.String()).hasCode(t, 200)
		workerPod(t, set, "one", tellAll)
		r.until(t, "the due jobs are done", func(s Status) bool { return s.Confirmed == 800 })

		for _, all := range []string{"", "state=all"} {
			require.Contains(t, admin.answers(t, 400, "POST", "/v1/erase?"+all, "").body, "selects no jobs")
		}
		admin.answers(t, 400, "POST", "/v1/erase?group=1&after=x", "")
		require.Equal(t, 200, admin.erases(t, "group=1&state=scheduled").Changed)
		require.Equal(t, 400, admin.erases(t, "group=1").Changed)
		require.Zero(t, r.count(t, "group=1&state=all").Total())
		require.Equal(t, 600, r.count(t, "group=0&state=all").Total())
		for _, o := range r.outcomes(t, "a") {
			odd := o.ID[len(o.ID)-1]%2 == 1
			require.Equal(t, [2]bool{odd, odd}, [2]bool{o.Detail == job.Erased, o.State.Finished() && o.Body == nil}, o.ID)
		}
		require.Equal(t, "succeed 2", r.call(t, "GET", "/v1/jobs/2/result", "").body)

		for range 2 {
			require.Equal(t, job.Erased, decoded[job.Info](t, admin, "POST", "/v1/jobs/2/erase").Detail)
		}
		r.call(t, "GET", "/v1/jobs/2/result", "").isGone(t, "was erased")
		require.Equal(t, "succeed 4", r.call(t, "GET", "/v1/jobs/4/result", "").body)
	})
}

func TestWithoutHistoryAnErasureSaysWhatItCannotFind(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.RemotingPort], set[podenv.LinkPort], set[podenv.History] = free(t), free(t), "0s"
	_, r, admin := withAdmin(t, set)
	workerPod(t, set, "one", tellAll)
	for id, header := range map[string][]string{"plain": nil, "member": {tagHeader, "all"}} {
		r.call(t, "POST", "/v1/jobs?id="+id, "succeed", append(header, "Workpull-Group", "17")...).hasCode(t, 202)
		r.becomes(t, id, Done)
	}
	erased := admin.erases(t, "group=17")
	require.Equal(t, 1, erased.Changed)
	require.NotZero(t, erased.ResultsUntil)
	require.Equal(t, []job.Outcome{erasedOutcome("member", Done)}, r.outcomes(t, "all"))
	admin.answers(t, 200, "POST", "/v1/jobs/plain/erase", "")
	for _, id := range []string{"plain", "member"} {
		r.call(t, "GET", "/v1/jobs/"+id+"/result", "").hasCode(t, 410)
	}
}

func TestAnErasedRunLeavesNoErrorInItsEntry(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
		_, r, admin := withAdmin(t, set)
		stop := workerPod(t, set, "one", tellAll)
		r.putEntry(t, "report", `{"every":"24h","text":"die for Ann"}`)
		r.call(t, "POST", "/v1/periodic/report/run", "")
		e := r.untilEntry(t, "report", "the run dies", func(e job.Periodic) bool { return e.LastOutcome.Outcome == job.RunDead })
		require.Contains(t, e.LastOutcome.Reason, "Ann")
		admin.answers(t, 200, "POST", "/v1/jobs/"+e.LastOutcome.ID+"/erase", "")
		stop()
		require.NoError(t, r.stop())
		_, r, _ = withAdmin(t, set)
		require.Empty(t, r.entries(t)[0].LastOutcome.Reason)
	})
}

func TestTheRepetitionOfAnErasedJobIsToldSo(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r, admin := withAdmin(t, set)
		submit := func() answered {
			return r.call(t, "POST", "/v1/jobs?id=a", "x", "Workpull-Group", "17", tagHeader, "t")
		}
		submit().hasCode(t, 202)
		admin.erases(t, "group=17")
		again := submit()
		again.has(t, 409, Dropped)
		require.Contains(t, again.problem(t).Error, "was erased")
	})
}
