package suite

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/relaytest"
)

const sourceHeader = "Workpull-Header-Relay-Source"

// books checks the rule that each message which leaves a source is counted as a new job, as a repetition of the same
// work, or as set aside, and that the counts are true.
type books struct {
	*testing.T
	producer *relaytest.Producer
	worker   *worker
	accounts []*account
	wanted   map[work]int // the runs
}

// work is what a handler can tell of a job.
type work struct {
	source, kind string
	body         [sha256.Size]byte
}

// account has what must become of the messages of one source.
type account struct {
	*books
	from   source
	name   string
	health *relaytest.Health
	flags  []string
	relay  *relaytest.Process

	first   map[string]message // by id
	refused map[string]bool    // by id
	totals  relaystatus.Totals // of the present relay
}

func openBooks(t *testing.T, flags ...string) *books {
	b := &books{T: t, producer: relaytest.NewProducer(t, append(flags, "--deduplication-window=24h")...), wanted: map[work]int{}}
	b.worker = startWorker(t, b.producer)
	return b
}

// add starts a relay for a source. All sources of one kind have the same default name.
func (b *books) add(from source) *account {
	a := &account{books: b, from: from, name: queueName, health: relaytest.NewHealth(b), first: map[string]message{}, refused: map[string]bool{}}
	a.flags = []string{"--health-address", a.health.Address}
	switch from := from.(type) {
	case *outbox:
		a.name = "workpull_outbox"
	case *rabbitQueue:
		a.name = from.name
	case *sqsQueue:
		if len(b.accounts) > 0 { // each imitation of SQS has the same account
			a.name = fmt.Sprint("queue ", len(b.accounts))
			a.flags = append(a.flags, "--name", a.name)
		}
	}
	a.relay, b.accounts = startRelay(b.T, from, b.producer.URL, a.flags...), append(b.accounts, a)
	return a
}

func (a *account) workOf(m message) work {
	return work{a.name, m.headers["kind"], sha256.Sum256(m.body)}
}

// expect records messages that reach the source.
func (a *account) expect(messages ...message) {
	for _, m := range messages {
		switch first, known := a.first[m.id]; {
		case !known:
			a.first[m.id] = m
			a.wanted[a.workOf(m)]++
			a.totals.Created++
		case a.workOf(first) == a.workOf(m) && first.options["group"] == m.options["group"]:
			a.totals.Repeated++
		default:
			a.refused[m.id] = true
			a.totals.Refused++
		}
	}
}

func (a *account) publish(messages ...message) {
	a.expect(messages...)
	a.from.publish(messages...)
}

// check waits until nothing is left to do, and then checks the runs, the messages that are set aside, and the counts.
func (b *books) check() {
	b.Helper()
	for _, a := range b.accounts {
		awaitEmpty(b.T, a.from)
	}
	await.True(b, "all jobs have finished", func() bool { return len(b.producer.IDs(b)) == 0 })
	ran := map[work]int{}
	for _, runs := range b.worker.runs() {
		for _, r := range runs {
			ran[work{r.header.Get(sourceHeader), r.header.Get("Workpull-Header-Kind"), r.digest}]++
		}
	}
	require.Equal(b, b.wanted, ran)
	for _, a := range b.accounts {
		report := a.health.Until(b, "the relay reports", func(relaystatus.Report) bool { return true })
		require.Equal(b, &a.totals, report.Totals)
		require.Equal(b, a.totals.Created+a.totals.Repeated, report.Relayed)
		await.True(b, "the refused messages are kept", func() bool {
			reasons := a.from.setAside()
			for id := range reasons {
				require.True(b, a.refused[id], "%s is set aside: %s", id, reasons[id])
			}
			return len(reasons) == len(a.refused)
		})
	}
}

// restart leaves only the queue to remember the jobs.
func (b *books) restart() {
	b.producer.Kill()
	b.producer.Start(b)
	for _, a := range b.accounts {
		terminate(b.T, a.relay)
		a.relay, a.totals = startRelay(b.T, a.from, b.producer.URL, a.flags...), relaystatus.Totals{}
	}
}

// reused returns messages with the ids of others. Every fourth is a retry, and the others are different work.
func reused(messages []message) []message {
	messages = slices.Clone(messages)
	for i := range messages {
		switch m := &messages[i]; i % 4 {
		case 0:
			m.headers = map[string]string{"request-id": "second try"}
		case 1:
			m.body = []byte("tuesday")
		case 2:
			m.headers = map[string]string{"kind": "invoice"}
		case 3:
			m.options = map[string]string{"group": "globex"}
		}
	}
	return messages
}

func TestTheCountsAddUpWithReusedIDsTwoSourcesAndRestarts(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		b := openBooks(t)
		eu, us := b.add(open(t, false)), b.add(open(t, false))
		events, late := numbered("event", 24), numbered("late", 8)
		eu.publish(slices.Concat(events, late)...)
		us.publish(events...)
		b.check()
		require.Contains(t, b.worker.runs(), late[0].id, "a free id stays plain")
		eu.publish(reused(events[:8])...)
		b.check()

		b.restart()
		eu.publish(reused(events[8:])...)
		us.publish(reused(slices.Concat(events, late))...)
		b.check()
	})
}

func TestTheCountsAddUpBeyondTheProducersMemoryOfJobs(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs 11,000 jobs")
	}
	t.Parallel()
	b := openBooks(t)
	a, rows := b.add(openOutbox(t, false)), numbered("row", 11_000)
	for some := range slices.Chunk(rows, 1000) {
		a.publish(some...)
		b.check()
	}
	a.publish(reused(rows[:500])...)
	b.check()
}

func TestTheCountsAddUpForTwoQueuesOfOneExchange(t *testing.T) {
	t.Parallel()
	mails := sources["rabbitmq-3"](t, false).(*rabbitQueue)
	invoices := *mails
	invoices.name, mails.exchange = "invoices", "amq.fanout"
	_, err := mails.channel.QueueDeclare(invoices.name, true, false, false, false, nil)
	require.NoError(t, err)
	b := openBooks(t)
	for _, q := range []*rabbitQueue{mails, &invoices} {
		require.NoError(t, q.channel.QueueBind(q.name, "", mails.exchange, false, nil))
		b.add(q)
	}
	for range 2 {
		events := numbered("event", 100)
		b.accounts[0].publish(events...)
		b.accounts[1].expect(events...)
		b.check()
		b.restart()
	}
}

// The rows of the two partitions have the same ids, and the same places in their partitions.
func TestTheCountsAddUpForAPartitionedOutbox(t *testing.T) {
	t.Parallel()
	b, from := openBooks(t), openOutbox(t, false).(*outbox)
	_, err := from.conn.Exec(await.Context(t), `
		ALTER TABLE workpull_outbox RENAME TO plain;
		CREATE TABLE workpull_outbox (LIKE plain INCLUDING DEFAULTS INCLUDING IDENTITY) PARTITION BY LIST (group_name);
		CREATE TABLE acme PARTITION OF workpull_outbox FOR VALUES IN ('acme');
		CREATE TABLE others PARTITION OF workpull_outbox DEFAULT`)
	require.NoError(t, err)
	var rows []message
	for _, tenant := range []string{"acme", "globex"} {
		for _, m := range numbered("inv", 50) {
			m.options = map[string]string{"group": tenant}
			rows = append(rows, m)
		}
	}
	b.add(from).publish(rows...)
	b.check()
}

func TestAMessageWhoseJobWillNotRunIsSetAside(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		from, producer, mail := open(t, false), relaytest.NewProducer(t), numbered("mail", 1)[0]
		startRelay(t, from, producer.URL)
		from.publish(mail)
		awaitEmpty(t, from)
		require.NoError(t, producer.Admin.Call(t.Context(), http.MethodPost, "/v1/jobs/"+mail.id+"/cancel", new(job.Info)))
		from.publish(mail)
		awaitEmpty(t, from)
		cause := "was canceled"
		if relaytest.ProducerIsReleased() {
			cause = "was dropped" // v0.6.0 does not keep why
		}
		require.Contains(t, from.setAside()[mail.id], cause)
	})
}

// The protocol's simulation checks that the two sources then take turns.
func TestOneSourcesBacklogDoesNotKeepAnotherOut(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		const maxPending, slots = 60, 4
		b := openBooks(t, fmt.Sprint("--max-pending=", maxPending), "--group-concurrency=1")
		bulk, other := b.add(open(t, false)), b.add(open(t, false))
		urgent := numbered("urgent", 1)[0]
		func() {
			b.worker.paused.Lock()
			defer b.worker.paused.Unlock()
			bulk.publish(numbered("bulk", 2*maxPending)...)
			bulk.health.Await(t, relaystatus.ProducerFull)
			await.True(t, "the limit of a group does not apply", func() bool {
				var s job.Status
				return b.producer.Admin.Call(t.Context(), http.MethodGet, "/v1/status", &s) == nil && s.InFlight >= slots
			})
			other.publish(urgent)
			b.producer.Job(t, urgent.id)
		}()
		b.check()
	})
}
