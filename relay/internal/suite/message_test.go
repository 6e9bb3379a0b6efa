package suite

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/race"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func TestAMessageArrivesUnchanged(t *testing.T) {
	everyByte := make([]byte, 256)
	for i := range everyByte {
		everyByte[i] = byte(i)
	}
	messages := []message{
		{id: "bytes", body: everyByte, contentType: "application/octet-stream"},
		{id: "json", body: []byte("{ \"b\": 1.0,\n\"a\": \"<\\u00fc>\" }\n"), contentType: "application/json; charset=utf-8"},
		{id: `müller/7 "a+b"%`, body: []byte("Grüße"), headers: map[string]string{"kind": "mail", "to": `"Zoë" <z@example.com>`}},
		{id: "empty"},
	}
	runAt := time.Now().Add(time.Hour).UTC().Truncate(time.Millisecond)
	options := job.Options{RunAt: runAt, Deadline: runAt.Add(time.Hour), Priority: job.Low, Group: "Zoë & Co", MaxAttempts: 7, Timeout: job.Duration(90500 * time.Millisecond)}
	scheduled := message{id: "scheduled", body: filler(1), options: map[string]string{
		"runAt": runAt.In(time.FixedZone("", 5*3600+1800)).Format(time.RFC3339Nano), "deadline": options.Deadline.Format(time.RFC3339Nano),
		"priority": "low", "group": options.Group, "maxAttempts": "7", "timeout": "90.5s",
	}}
	eachSource(t, func(t *testing.T, open opener) {
		from, producer := open(t, false), relaytest.NewProducer(t)
		w := startWorker(t, producer)
		startRelay(t, from, producer.URL)
		messages := slices.DeleteFunc(slices.Clone(messages), func(m message) bool { return !from.carries(m) })
		from.publish(append(slices.Clone(messages), scheduled)...)
		awaitEmpty(t, from)
		require.Empty(t, from.setAside())

		runs := awaitRuns(t, producer, w, messages)
		for _, m := range messages {
			var headers map[string]string
			for name, values := range runs[m.id][0].header {
				if name, ok := strings.CutPrefix(strings.ToLower(name), "workpull-header-"); ok && name != "relay-source" {
					if headers == nil {
						headers = map[string]string{}
					}
					headers[name] = values[0]
				}
			}
			assert.Equal(t, m.headers, headers, m.id)
			assert.Equal(t, m.contentType, runs[m.id][0].header.Get("Content-Type"), m.id)
		}
		assert.Equal(t, options, producer.Job(t, scheduled.id).Options)
	})
}

func TestAMessageNamesItsLane(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		producer, from := relaytest.NewProducer(t, relaytest.LanesFlag(t, "mails")), open(t, false)
		from.publish(
			message{id: "misspelled", body: filler(1), options: map[string]string{"lane": "mials"}},
			message{id: "mail", body: filler(1), options: map[string]string{"lane": "mails"}},
		)
		startRelay(t, from, producer.URL)
		awaitEmpty(t, from)
		assert.Equal(t, []string{"mail"}, producer.IDs(t))
		assert.Equal(t, "mails", producer.Job(t, "mail").Lane)
		assert.Regexp(t, `the lane "mials" does not exist; wanted .*mails`, from.setAside()["misspelled"])
	})
}

func TestAMessageHasAKeyATagOrAJoin(t *testing.T) {
	eachSource(t, func(t *testing.T, open opener) {
		producer, from := relaytest.NewProducer(t), open(t, false)
		startRelay(t, from, producer.URL)
		from.publish(message{id: "page", body: filler(1), options: map[string]string{"tag": "scan-7", "uniqueKey": "page-1"}})
		page := producer.Job(t, "page").Options
		assert.Equal(t, job.Options{Tag: "scan-7", Set: page.Set, UniqueKey: "page-1"}, page) // it has a set once it is stored
		from.publish(message{id: "join", body: filler(1), options: map[string]string{"after": "scan-7"}})
		awaitEmpty(t, from)
		assert.Equal(t, job.AwaitsTag, producer.Job(t, "join").Detail)
	})
}

func TestABadMessageIsSetAsideAndBlocksNoOther(t *testing.T) {
	const maxJobBytes = 1000
	type badMessage struct {
		message
		reason string
	}
	bad := []badMessage{
		{message{id: "100 MB", body: filler(100e6)}, "maxJobBytes"},
		{message{id: "one byte too many", body: filler(maxJobBytes + 1)}, "1000"},
		{message{id: "line\nbreak"}, "control character"},
		{message{id: "workpull:reserved"}, "workpull:"},
		{message{id: "priority", options: map[string]string{"priority": "urgent"}}, "urgent"},
		{message{id: "attempts", options: map[string]string{"maxAttempts": "0"}}, "maxAttempts"},
		{message{id: "deadline", options: map[string]string{"deadline": "2001-01-01T00:00:00Z"}}, "deadline"},
	}
	for i := range bad {
		if bad[i].body == nil {
			bad[i].body = filler(1)
		}
	}
	eachSource(t, func(t *testing.T, open opener) {
		from, producer := open(t, false), relaytest.NewProducer(t, fmt.Sprint("--max-job-bytes=", maxJobBytes))
		bad := slices.DeleteFunc(slices.Clone(bad), func(m badMessage) bool { return !from.carries(m.message) })
		large := filler(min(1<<20, from.largestBody()))
		for _, m := range numbered("large", 70) { // together they exceed the bound on memory
			bad = append(bad, badMessage{message{id: m.id, body: large}, "maxJobBytes"})
		}
		good := numbered("good", len(bad))
		good[0].body = filler(maxJobBytes)
		for i := range bad {
			from.publish(bad[i].message, good[i])
		}
		relay := startRelay(t, from, producer.URL)
		awaitEmpty(t, from)
		later := numbered("later", 1)
		from.publish(later...)
		awaitEmpty(t, from)

		assert.ElementsMatch(t, idsOf(append(good, later...)), producer.IDs(t))
		reasons := from.setAside()
		assert.Len(t, reasons, len(bad))
		for _, m := range bad {
			assert.Contains(t, reasons[m.id], m.reason, m.id)
		}
		assert.Equal(t, len(bad), relay.Log.Count("is set aside"), relay.Log)
		checkPeakMemory(t, relay, 64<<20)
	})
}

// In each case, the messages together are larger than the bound.
func TestMemoryDoesNotGrowWithTheWaitingMessages(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs jobs with 490 MiB")
	}
	t.Parallel()
	for name, c := range map[string]struct{ messages, size, bound int }{
		"default maxJobBytes": {messages: 100, size: 1 << 20, bound: 64 << 20},
		"highest maxJobBytes": {messages: 26, size: 15 << 20, bound: 384 << 20},
	} {
		t.Run(name, func(t *testing.T) {
			eachSource(t, func(t *testing.T, open opener) {
				from, producer := open(t, false), relaytest.NewProducer(t, fmt.Sprint("--max-job-bytes=", c.size))
				bound := c.bound
				if _, isSQS := from.(*sqsQueue); isSQS { // SQS tells no size in advance, so 40 large messages can come at once
					if bound = 256 << 20; c.size > sqsBytes {
						t.Skip("SQS has no messages of that size")
					}
				}
				w := startWorker(t, producer)
				// The small messages come first, so that the relay asks for large batches.
				messages, body := numbered("small", 300), filler(min(c.size, from.largestBody()))
				for _, m := range numbered("large", max(c.messages, bound/len(body)+1)) {
					messages = append(messages, message{id: m.id, body: body})
				}
				for some := range slices.Chunk(messages, 4) {
					from.publish(some...)
				}
				relay := startRelay(t, from, producer.URL)
				awaitEmpty(t, from)
				awaitRuns(t, producer, w, messages)
				checkPeakMemory(t, relay, bound)
			})
		})
	}
}

func TestTheRelayOutlastsEachSizeOfMessageUnderALimitOf64Mi(t *testing.T) {
	if os.Getenv(relaytest.CgroupVariable) == "" {
		t.Skipf("it needs a cgroup with a memory limit of 64Mi, whose folder is in %s", relaytest.CgroupVariable)
	}
	var cgroup sync.Mutex // the limit is for one relay
	eachSource(t, func(t *testing.T, open opener) {
		cgroup.Lock()
		t.Cleanup(cgroup.Unlock)
		from, producer := open(t, false), relaytest.NewProducer(t, fmt.Sprint("--max-job-bytes=", 15<<20))
		// The small messages come first, so that the relay asks for large batches.
		messages, body := numbered("small", 300), filler(15<<20)
		for i, m := range numbered("large", 70) {
			size := 1 << 20
			if i >= 60 {
				size = 4<<20 - 100 // two of them make the largest batch
			}
			messages = append(messages, message{id: m.id, body: body[:min(size, from.largestBody())]})
		}
		for some := range slices.Chunk(messages, 4) {
			from.publish(some...)
		}
		tooLarge := message{id: "too large", body: body}
		if from.carries(tooLarge) {
			from.publish(tooLarge)
		}
		relay := startRelay(t, from, producer.URL, "--health-address", relaytest.NewHealth(t).Address)
		await.True(t, "the source is empty", func() bool {
			relay.RequireRunning(t)
			return from.left() == 0
		})
		assert.Len(t, producer.IDs(t), len(messages))
		if from.carries(tooLarge) {
			assert.Contains(t, from.setAside()[tooLarge.id], "a higher memory limit")
		}
		checkPeakMemory(t, relay, 64<<20)
	})
}

// checkPeakMemory checks nothing without Linux, or with the race detector, which multiplies the memory.
func checkPeakMemory(t *testing.T, relay *relaytest.Process, bound int) {
	t.Helper()
	if runtime.GOOS != "linux" || race.Enabled {
		return
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", relay.PID()))
	require.NoError(t, err)
	_, value, _ := strings.Cut(string(status), "VmHWM:")
	var kibibytes int
	_, err = fmt.Sscan(value, &kibibytes)
	require.NoError(t, err)
	t.Logf("the relay's peak memory is %d MiB", kibibytes>>10)
	assert.Less(t, kibibytes<<10, bound)
}
