package producer

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

// relays submits lines from a source, and returns the id and the verdict of each.
func (r *running) relays(t *testing.T, source string, lines ...string) string {
	t.Helper()
	a := r.call(t, "POST", "/v1/batch", strings.Join(lines, "\n"), joboption.SourceHeader, source, "Prefer", "wait=0")
	var verdicts []string
	for _, text := range strings.Split(a.body, "\n")[:len(lines)] {
		var line struct {
			ID     string
			Status int
		}
		require.NoError(t, json.Unmarshal([]byte(text), &line))
		verdicts = append(verdicts, line.ID+" "+verdict(t, line.Status, text))
	}
	return strings.Join(verdicts, ", ")
}

func TestTheSameIDFromAnotherSourceIsAnotherJob(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		const event, direct = `{"id":7,"text":"a"}`, `{"id":8,"text":"a"}`
		_, r := ready(t, set)
		require.Equal(t, 200, r.batch(t, direct).code)
		const shipped, invoiced = `{"id":8,"text":"a","header":{"outbox-kind":"ship"}}`, `{"id":8,"text":"a","header":{"outbox-kind":"invoice"}}`
		require.Equal(t, "7 202, 8@mails 202, 8@mails 202 known same", r.relays(t, "mails", event, direct, direct))
		require.Equal(t, "7@bills 202, 9 400, 7@bills 202 known same, 8@bills 202, 8 "+taken, r.relays(t, "bills", event, `{"id":9}`, event, shipped, invoiced))
		require.Equal(t, "7 409 known same taken, 7 "+taken, r.relays(t, "mails", `{"id":7,"text":"a","runAt":"24h"}`, `{"id":7,"text":"a","header":{"task":"bill"}}`))
		require.Equal(t, 200, r.batch(t, `{"id":"6@mails","text":"a"}`).code)
		require.Equal(t, "6 202", r.relays(t, "mails", `{"id":6,"text":"a"}`))
		repeats := func(r *running, code int) {
			for source, id := range map[string]string{"mails": "7", "bills": "7@bills"} {
				require.Equal(t, fmt.Sprintf("%s %d known same, 7 %s, 7 409 known same taken", id, code, taken),
					r.relays(t, source, event, `{"id":7,"text":"b"}`, `{"id":7,"text":"a","group":"acme"}`))
			}
		}
		repeats(r, 202)
		require.NoError(t, r.stop())

		p, r := ready(t, set)
		repeats(r, 202)
		spawnRecorder(t, p, r)
		r.becomes(t, "7", job.Confirmed)
		r.becomes(t, "7@bills", job.Confirmed)
		repeats(r, 200)
		require.NoError(t, r.stop())

		_, r = ready(t, set)
		repeats(r, 200)
		require.Equal(t, "7@audit 202, 8@audit 202", r.relays(t, "audit", event, direct))
	})
}

func TestARedeliveryWithItsDefaultGroupRepeatsAJobWithoutOne(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		message := func(id int, group string) string {
			if group != "" {
				group = fmt.Sprintf(`"group":%q,`, group)
			}
			return fmt.Sprintf(`{"id":%d,"text":"a",%s"header":{"sqs-message-group-id":"acme"}}`, id, group)
		}
		_, r := ready(t, set)
		require.Equal(t, "7 202, 8 202, 9 202", r.relays(t, "mails", message(7, ""), message(8, "acme"), message(9, "sales")))
		repeats := func(r *running, code int) {
			require.Equal(t, fmt.Sprintf("7 %d known same, 8 %[1]d known same, 7 409 known same taken, 9 409 known same taken", code),
				r.relays(t, "mails", message(7, "acme"), message(8, ""), message(7, "sales"), message(9, "acme")))
		}
		repeats(r, 202)
		require.NoError(t, r.stop())

		p, r := ready(t, set)
		repeats(r, 202)
		spawnRecorder(t, p, r)
		for _, id := range []string{"7", "8", "9"} {
			r.becomes(t, id, job.Confirmed)
		}
		require.NoError(t, r.stop())

		_, r = ready(t, set)
		repeats(r, 200)
	})
}

func TestARedeliveryFindsItsJobAfterThePlainIDIsFreeAgain(t *testing.T) {
	t.Parallel()
	const event = `{"id":7,"text":"a"}`
	set := inPostgres(t)
	p, r := ready(t, set)
	spawnRecorder(t, p, r)
	require.Equal(t, "7 202", r.relays(t, "mails", event))
	require.Equal(t, "7@bills 202", r.relays(t, "bills", event))
	r.becomes(t, "7@bills", job.Confirmed)
	require.NoError(t, r.stop())
	execute(t, set, "DELETE FROM workpull.jobs WHERE key = '7'") // as the end of its window does

	_, r = ready(t, set)
	require.Equal(t, "7@bills 200 known same", r.relays(t, "bills", event))
}

func TestASourceHasItsShareOfAFullBacklogAndIsNoGroup(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{podenv.MaxPending: "20", podenv.GroupConcurrency: "1"})
	require.Contains(t, r.relays(t, "bulk", strings.Fields(jobLines(1, 21))...), "job-20 202, job-21 429")
	require.Equal(t, "job-1@urgent 202", r.relays(t, "urgent", jobLines(1, 1)))
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs", "x").code)
	s, _ := r.until(t, "all jobs wait", func(s Status) bool { return s.Waiting == 22 })
	require.Zero(t, s.Groups+s.Blocked)
}

func TestTheLongestSourceAndGroupFitAQueue(t *testing.T) {
	t.Parallel()
	_, r := ready(t, embedded(t))
	source := strings.Repeat("<", job.MaxSourceBytes)
	line := fmt.Sprintf(`{"id":1,"text":"","group":%q,"runAt":"1h","deadline":"2h"}`, strings.Repeat("<", job.MaxGroupBytes))
	require.Equal(t, "1 202", r.relays(t, source, line))
	require.Contains(t, r.call(t, "POST", "/v1/batch", line, joboption.SourceHeader, source+"<").problem(t).Wanted, "1 to 300 bytes")
}

func TestASourceHasRoomBesideAnotherSourcesManyGroups(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{podenv.MaxPending: "20"})
	var lines []string
	for i := range 21 {
		lines = append(lines, fmt.Sprintf(`{"id":%d,"text":"","group":%[1]d}`, i))
	}
	require.Contains(t, r.relays(t, "bulk", lines...), "19 202, 20 429")
	require.Equal(t, "job-1 202, job-2 202, job-3 429", r.relays(t, "urgent", strings.Fields(jobLines(1, 3))...))
	require.Equal(t, "0@tenants 202, 1@tenants 202, 2 429", r.relays(t, "tenants", lines[:3]...))
}
