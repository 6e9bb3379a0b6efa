package client_test

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
)

func tomorrow() int64 { return time.Now().Add(24 * time.Hour).Unix() }

// A clientCase holds for every client. Its name becomes part of a URL.
type clientCase struct {
	name string
	run  func(t *testing.T, u *user)
}

var cases = []clientCase{
	{"a body reaches the handler and returns as the result", func(t *testing.T, u *user) {
		for _, c := range []struct {
			newJob
			body, contentType string
		}{
			{newJob{JSON: map[string]any{"to": []any{"<Zoë> 🎉\n", 1.5, nil}}}, `{"to":["<Zoë> 🎉\n",1.5,null]}`, "application/json"},
			{newJob{JSON: false}, "false", "application/json"},
			{newJob{Text: "\ufeffGrüße\r\n\u2028"}, "\ufeffGrüße\r\n\u2028", "text/plain; charset=utf-8"},
			{newJob{Text: "a;b", ContentType: "text/csv"}, "a;b", "text/csv"},
			{newJob{Base64: []byte{0, 0xff, '\n'}}, "\x00\xff\n", ""},
			{newJob{Base64: []byte{}}, "", ""},
		} {
			c.Headers = map[string]string{"User-Name": "Zoë 李", "padded": " a ", "empty": ""}
			for _, receipt := range u.bothWays(c.newJob) {
				require.Empty(t, receipt.ok(t).Warnings)
				result, runs := u.result(receipt.ID).ok(t), u.runsOf(receipt.ID)
				require.Equal(t, c.body, string(result.Base64))
				if c.body != "" {
					require.Equal(t, cmp.Or(c.contentType, "application/octet-stream"), result.ContentType)
				}
				require.Len(t, runs, 1)
				require.Equal(t, c.contentType, runs[0].ContentType)
				require.Equal(t, map[string]string{"user-name": "Zoë 李", "padded": "a", "empty": ""}, runs[0].Header)
			}
		}
	}},
	{"an id stays as it is", func(t *testing.T, u *user) {
		for _, j := range named("müller-7 🎉", "https://a/..b", `R&D+50%;?#"\`, "%2e", "two  spaces", "\u00a0padded\u00a0", "...", "\ufeff👩\u200d💻\u2028\uf8ff\u3000") {
			for _, receipt := range u.bothWays(j) {
				require.Equal(t, j.ID, receipt.ok(t).ID)
			}
			require.Equal(t, j.ID, string(u.result(j.ID).ok(t).Base64))
			require.Equal(t, "confirmed", u.get(j.ID).ok(t).State)
			u.cancel(j.ID).refused(t, 409, "confirmed")
		}
	}},
	{"an id with outer spaces can be looked up", func(t *testing.T, u *user) {
		u.get(" lead/é ").refused(t, 404, "")
		u.cancel(" lead/é ").refused(t, 404, "")
	}},
	{"a known id creates no job", func(t *testing.T, u *user) {
		at := tomorrow()
		require.False(t, u.submit(newJob{ID: "known", Text: "first", RunAt: at}).ok(t).Known)
		for _, receipt := range u.bothWays(newJob{ID: "known", Text: "first", RunAt: at, Priority: "high"}) {
			require.True(t, receipt.ok(t).Known)
			require.Equal(t, client.Same, receipt.Comparison)
			require.Len(t, receipt.Warnings, 1)
		}
	}},
	{"the id of a finished job gets a warning unless the call is a retry", func(t *testing.T, u *user) {
		asset := newJob{ID: "asset", Text: "x"}
		u.result(u.submit(asset).ok(t).ID).ok(t)
		for _, receipt := range u.bothWays(asset) {
			require.Equal(t, []string{"the id belongs to a job that has finished, so nothing runs; wanted a new id for each run, or a unique key in its place"}, receipt.ok(t).Warnings)
		}
		u.spoil(loseAnswer, pass, loseAnswer, pass)
		for _, receipt := range u.bothWays(asset) {
			require.Empty(t, receipt.ok(t).Warnings)
		}
	}},
	{"other work under a known id is refused", func(t *testing.T, u *user) {
		for _, first := range u.submitMany(named("monday", "die")...).ok(t).Jobs {
			require.Empty(t, first.Comparison)
			u.result(first.ID)
		}
		tuesday := newJob{ID: "monday", Text: "tuesday"}
		for _, c := range []struct {
			job    newJob
			faults []fault
		}{
			{newJob{ID: "monday", Text: "monday", Group: "acme"}, nil},
			{newJob{ID: "die", Text: "tuesday"}, nil},
			{tuesday, nil},
			{tuesday, []fault{loseAnswer, pass}},
		} {
			u.spoil(slices.Repeat(c.faults, 2)...)
			for _, o := range u.bothWays(c.job) {
				o.refused(t, 409, "")
				require.Equal(t, []any{true, client.Different, c.job.ID}, []any{o.IDTaken, o.Comparison, o.ID}, "%+v", c)
			}
		}
		u.spoil()
		for _, o := range u.bothWays(newJob{ID: "die", Text: "die"}) {
			require.Equal(t, []any{false, client.Same}, []any{o.refused(t, 409, "dead").IDTaken, o.Comparison})
		}
		jobs := u.submitMany(newJob{ID: "twice", Text: "ann"}, newJob{ID: "twice", Text: "bob"}, newJob{Text: "eve"}).fails(t, "batch", "1 of 3").Jobs
		require.Equal(t, []any{"waiting", true, "waiting"}, []any{jobs[0].State, jobs[1].IDTaken, jobs[2].State})
		require.Equal(t, "ann", string(u.result("twice").Base64))
	}},
	{"every option arrives", func(t *testing.T, u *user) {
		at := tomorrow()
		for _, receipt := range u.bothWays(newJob{Text: "x", RunAt: at, StartBy: at + 30, Deadline: at + 60, Timeout: 90.5, MaxAttempts: 3, Priority: "high", Group: "Müller 李"}) {
			require.Equal(t, "scheduled", receipt.ok(t).State)
			var stored job.Options
			require.NoError(t, u.request(t, "GET", "/v1/jobs/"+receipt.ID, &stored))
			require.Equal(t, job.Options{
				RunAt: time.Unix(at, 0).UTC(), StartBy: time.Unix(at+30, 0).UTC(), Deadline: time.Unix(at+60, 0).UTC(),
				Timeout: job.Duration(seconds(90.5)), MaxAttempts: 3, Priority: job.High, Group: "Müller 李",
			}, stored)
		}
		require.Len(t, u.seen(), 2)
	}},
	{"a refusal has its cause and is not repeated", func(t *testing.T, u *user) {
		u.submit(newJob{ID: "dead", Text: "die", MaxAttempts: 1}).ok(t)
		require.Contains(t, u.result("dead").refused(t, 410, "dead").Reason, "no recipient")
		require.Contains(t, u.get("dead").ok(t).Reason, "no recipient")
		u.spoil()
		for _, o := range u.bothWays(newJob{ID: "dead", Text: "die"}) {
			require.Equal(t, "dead", o.refused(t, 409, "dead").ID)
		}
		for _, o := range u.bothWays(newJob{Text: "x", MaxAttempts: 1001}) {
			require.Contains(t, o.refused(t, 400, "").Wanted, "1 to 1000")
		}
		for _, method := range []string{"get", "result", "cancel"} {
			u.call(method, "nobody").refused(t, 404, "")
		}
		require.Len(t, u.seen(), 7)
		u.spoil(reply(500, `{"error":"a bug","wanted":"a report"}`), pass)
		u.get("dead").refused(t, 500, "")
	}},
	{"a refusal arrives during the upload", func(t *testing.T, u *user) {
		u.settings.URL = u.rig.url
		u.submit(newJob{Text: strings.Repeat("x", 8<<20)}).refused(t, 413, "")
	}},
	{"cancel ends a job whose result has not come", func(t *testing.T, u *user) {
		u.submitMany(newJob{ID: "later", Text: "x", RunAt: tomorrow()}, newJob{ID: "hung", Text: "hang"}).ok(t)
		require.Equal(t, "dropped", u.cancel("later").ok(t).State)
		await.True(t, "the job runs", func() bool { return u.get("hung").State == "running" })
		u.settings.Limit = 0.1
		u.result("hung").fails(t, "limit", "")
		u.settings.Limit = 0
		require.Contains(t, []string{"running", "dropped"}, u.cancel("hung").ok(t).State)
		u.result("hung").refused(t, 410, "dropped")
	}},
	{"a time-out says what the job waits for", func(t *testing.T, u *user) {
		u.connect(newRig(t, nil))
		u.submitMany(newJob{ID: "typo", Text: "fail"}, newJob{ID: "slow", Text: "hang"}, newJob{ID: "later", Text: "x", RunAt: tomorrow()}).ok(t)
		u.timesOut("typo", `job .typo. is waiting for a worker; no worker is connected to the producer$`)
		u.timesOut("later", `job .later. is scheduled for [\d-]+T[\d:]+Z$`)
		u.attach(t)
		u.timesOut("slow", `job .slow. is running, at 25%: <Zoë> 🎉$`)
		u.timesOut("typo", `job .typo. is \w+.*; attempt \d+ failed: NameError: no such name$`)
		u.spoil(reply(503, `{"error":"it is starting","wanted":"later"}`))
		u.timesOut("slow", `the last request failed: it is starting; the state of job .slow. is unknown$`)
	}},
	{"a call that gives up names its job", func(t *testing.T, u *user) {
		u.settings.RetryFor = 0.001
		u.spoil(reply(429, `{"error":"the backlog is full","wanted":"later"}`))
		require.Regexp(t, "full; job .a. may or may not be accepted$", u.submit(newJob{ID: "a", Text: "x"}).fails(t, "unavailable", "").Message)
		for _, o := range []outcome{u.get("a"), u.result("a"), u.cancel("a")} {
			require.Regexp(t, "full; the state of job .a. is unknown$", o.fails(t, "unavailable", "").Message)
		}
	}},
	{"a running job has its progress", func(t *testing.T, u *user) {
		id := u.submit(newJob{Text: "hang"}).ok(t).ID
		await.True(t, "the job has progress", func() bool { return u.get(id).Progress != nil })
		require.Equal(t, &job.Progress{Fraction: 0.25, Text: "<Zoë> 🎉"}, u.get(id).ok(t).Progress)
		u.cancel(id).ok(t)
		u.result(id).refused(t, 410, "dropped")
		require.Nil(t, u.get(id).ok(t).Progress)
	}},
	{"invalid arguments send nothing", func(t *testing.T, u *user) {
		for _, j := range []newJob{
			{ID: ".."}, {ID: " lead/é "}, {ID: "a "}, {Group: "a\nb"}, {ContentType: "a\r\nb"}, {Headers: map[string]string{"a b": "c"}},
			{Headers: map[string]string{"a": "b\nWorkpull-Priority: high"}}, {Headers: map[string]string{"a": "1", "A": "2"}},
		} {
			j.Text = "x"
			u.submit(j).fails(t, "other", "wanted")
			u.submitMany(newJob{Text: "valid"}, j).fails(t, "other", "the job at index 1")
		}
		for _, method := range []string{"get", "result", "cancel"} {
			for _, id := range []string{"", ".", "..", "a/../b", "./b"} {
				u.call(method, id).fails(t, "other", "wanted")
			}
		}
		require.Empty(t, u.submitMany().ok(t).Jobs)
		valid := u.settings.URL
		u.settings = call{URL: valid + "typed", Headers: map[string]string{"Content-Type": "text/csv"}}
		u.get("a").fails(t, "other", "itself sets")
		u.settings.Headers = nil
		for _, u.settings.URL = range []string{"", "localhost:8080", valid + "?key=secret", strings.Replace(valid, "//", "//ann:secret@", 1)} {
			require.NotContains(t, u.get("a").fails(t, "other", "http://").Message, "secret")
		}
		require.Empty(t, u.seen())
	}},
	{"requests share connections and have the headers", func(t *testing.T, u *user) {
		u.settings.Headers = map[string]string{"Authorization": "Bearer key"}
		for range 10 {
			u.result(u.bothWays(newJob{Text: "x"})[0].ID).ok(t)
		}
		connections := map[string]bool{}
		for _, r := range u.seen() {
			require.Equal(t, "Bearer key", r.Header.Get("Authorization"))
			connections[r.RemoteAddr] = true
		}
		require.Less(t, len(connections), 10)
	}},
	{"a lost answer creates no second job", func(t *testing.T, u *user) {
		for _, method := range []string{"submit", "submitMany"} {
			u.spoil(loseAnswer, cutAnswer, reply(502, "<html>"), reply(500, ""), pass)
			receipt := u.call(method, "", newJob{Text: "once"}).ok(t)
			if method == "submitMany" {
				receipt = receipt.Jobs[0]
			}
			require.False(t, receipt.Known, "the call itself has created the job")
			require.Equal(t, slices.Repeat([][]string{{receipt.ID}}, 5), u.submitted())
			u.spoil(cutAnswer, pass)
			require.Equal(t, "once", string(u.result(receipt.ID).ok(t).Base64))
			require.Len(t, u.runsOf(receipt.ID), 1)
		}
	}},
	{"a silent server is asked again", func(t *testing.T, u *user) {
		u.settings.RequestTimeout = 0.3
		u.spoil(silence, pass)
		u.submit(newJob{Text: "x"}).ok(t)
		require.Greater(t, len(u.seen()), 1)
	}},
	{"retries end and report the id", func(t *testing.T, u *user) {
		u.settings.RetryFor = 0.2
		for _, f := range []fault{reply(504, "no upstream"), reply(429, "no upstream", "Retry-After", "86400")} {
			u.spoil(f)
			for _, o := range u.bothWays(newJob{Text: "x"}) {
				require.Contains(t, u.submitted(), []string{o.fails(t, "unavailable", "no upstream").ID})
			}
		}
		require.Len(t, u.seen(), 2, "Retry-After is longer than retryFor")
		u.settings.URL = "http://127.0.0.1:" + freePort(t)
		u.result("a").fails(t, "unavailable", "the producer is unavailable")
	}},
	{"a full backlog gets only the refused lines again", func(t *testing.T, u *user) {
		u.connect(newRig(t, map[string]string{podenv.MaxPending: "2"}))
		u.spoil(pass, after(func() { assert.NoError(t, u.request(t, "POST", "/v1/jobs/a/cancel", new(job.Info))) }))
		outcomes := u.submitMany(named("a", "workpull:reserved", "b", "c")...).fails(t, "batch", "1 of 4").Jobs
		outcomes[1].refused(t, 400, "")
		require.Equal(t, []string{"a", "b", "c"}, []string{outcomes[0].ok(t).ID, outcomes[2].ok(t).ID, outcomes[3].ok(t).ID})
		require.Equal(t, [][]string{{"a", "workpull:reserved", "b", "c"}, {"c"}}, slices.CompactFunc(u.submitted(), slices.Equal))
		require.GreaterOrEqual(t, u.seen()[1].at.Sub(u.seen()[0].at), time.Second, "Retry-After")

		u.settings = call{URL: u.rig.url, RetryFor: 0.2}
		for _, o := range u.bothWays(newJob{Text: "x"}) {
			o.fails(t, "unavailable", "maxPending")
		}
	}},
	{"unread lines are sent again", func(t *testing.T, u *user) {
		const first = `{"line":1,"status":202,"id":"read","state":"waiting"}`
		const rest = `{"line":2,"status":400,"error":"slow upload","wanted":"the rest"}`
		u.spoil(batchReply(200, first), batchReply(422, first, rest, `{"accepted":1,"refused":1,"unreadFrom":2}`), pass)
		ids := []string{"read", "unread-1", "unread-2"}
		u.submitMany(named(ids...)...).ok(t)
		require.Equal(t, [][]string{ids, ids, ids[1:]}, u.submitted(), "an answer without totals decides nothing")
	}},
	{"many jobs are split in order", func(t *testing.T, u *user) {
		ids := make([]string, 1100)
		for i := range ids {
			ids[i] = fmt.Sprint("many-", i)
		}
		jobs := named(ids...)
		jobs[1050].Text, jobs[1051].Text = strings.Repeat("ü", 150<<10), strings.Repeat("ü", 150<<10)
		receipts := u.submitMany(jobs...).ok(t).Jobs
		for i, id := range ids {
			require.Equal(t, id, receipts[i].ID)
		}
		require.Equal(t, [][]string{ids[:1000], ids[1000:1051], ids[1051:]}, u.submitted())
		u.result(ids[1099]).ok(t)
	}},
	{"a failed batch keeps the receipts of the others", func(t *testing.T, u *user) {
		u.spoil(reply(413, "too large"), pass, reply(401, "expired"))
		outcomes := u.submitMany(slices.Repeat([]newJob{{Base64: make([]byte, 600<<10)}}, 4)...).fails(t, "batch", "3 of 4").Jobs
		outcomes[0].fails(t, "other", "413")
		outcomes[1].ok(t)
		outcomes[2].fails(t, "other", "401")
		require.NotEmpty(t, outcomes[3].fails(t, "other", "401").ID)
		require.Len(t, u.seen(), 3)
	}},
	{"a head that the producer does not read is explained", func(t *testing.T, u *user) {
		u.spoil(reply(431, "431 Request Header Fields Too Large"))
		u.get("a").fails(t, "other", "id, options and headers are too large")
	}},
	{"another server is not believed", func(t *testing.T, u *user) {
		const totals = `{"accepted":1,"refused":0}`
		u.settings.Headers = map[string]string{"Authorization": "Bearer secret"}
		for _, f := range []fault{
			reply(200, "<html>Sign in"), reply(200, "null"), reply(202, `{"id":"other","state":"waiting"}`),
			reply(302, "", "Location", "login?state=secret"), reply(404, `{"error":"no route"}`), reply(501, "\xff"),
			batchReply(200, `{"line":1,"status":500}`, totals), batchReply(200, `{"line":1,"status":202,"id":"other","state":"waiting"}`, totals),
			reply(401, "Bearer secret is wrong"),
		} {
			u.spoil(f)
			for _, o := range append(u.bothWays(newJob{Text: "x"}), u.get("a"), u.cancel("a")) {
				require.NotContains(t, o.fails(t, "other", "a server that is no producer answered").Message, "secret")
			}
			require.Len(t, u.seen(), 4)
		}
	}},
	{"a failure of TLS is not tried again", func(t *testing.T, u *user) {
		server := httptest.NewUnstartedServer(nil)
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		defer server.Close()
		u.settings = call{URL: server.URL, RetryFor: 3600}
		u.get("a").fails(t, "other", "certificate")
		u.settings.URL = strings.Replace(u.rig.url, "http", "https", 1)
		u.get("a").fails(t, "other", "HTTPS")
	}},
	{"a broken answer over HTTPS is tried again", func(t *testing.T, u *user) {
		dir := filepath.Dir(u.caFile)
		certificate, err := tls.LoadX509KeyPair(filepath.Join(dir, "tls.crt"), filepath.Join(dir, "tls.key"))
		require.NoError(t, err)
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if connection, _, err := http.NewResponseController(w).Hijack(); assert.NoError(t, err) {
				t.Cleanup(func() { _ = connection.Close() }) // the client has closed it
				_, _ = io.WriteString(connection, "HTTP/1.1 broken\r\n\r\n")
			}
		}))
		server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
		server.StartTLS()
		defer server.Close()
		u.settings = call{URL: server.URL, CAFile: u.caFile, RetryFor: 0.01}
		u.get("a").fails(t, "unavailable", "")
	}},
	{"an unknown path is no unknown job", func(t *testing.T, u *user) {
		u.spoil(reply(404, `{"error":"path \"/v1/a\" not found","wanted":"/v1/jobs"}`, "Content-Type", "application/json"))
		for _, o := range append(u.bothWays(newJob{Text: "x"}), u.result("a")) {
			o.fails(t, "other", "the producer has no such route: check the URL's path")
		}
	}},
	{"result asks without waiting if it cannot wait", func(t *testing.T, u *user) {
		id := u.submit(newJob{Text: "x"}).ID
		u.result(id).ok(t)
		for _, f := range []fault{reply(429, `{"error":"others are waiting","wanted":"later"}`), reply(504, "a gateway's time-out")} {
			u.spoil(f, pass)
			u.result(id).ok(t)
			require.NotEmpty(t, u.seen()[0].URL.Query().Get("wait"))
			require.Empty(t, u.seen()[1].URL.RawQuery)
		}
	}},
	{"result outlasts a restart", func(t *testing.T, u *user) {
		u.connect(newRig(t, nil))
		id := u.submit(newJob{Text: "patience"}).ok(t).ID
		u.spoil()
		result := u.begin("result", id)
		await.True(t, "the client waits", func() bool { return len(u.seen()) > 0 })
		u.stop()
		u.start(t)
		u.attach(t)
		require.Equal(t, "patience", string(await.Value(t, "the result", result).ok(t).Base64))
	}},
}
