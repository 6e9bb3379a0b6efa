package broker

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Celery 5.6.3 has sent the bodies in testdata to an imitation of SQS, with each version of its protocol.
func TestATaskOfCeleryWaitsForItsTime(t *testing.T) {
	file := func(name string) string {
		text, err := os.ReadFile("testdata/" + name)
		require.NoError(t, err)
		return string(text)
	}
	const due = "2099-01-02T03:04:05Z"
	task := Header{"task", "shop.send"}
	for name, c := range map[string]struct {
		headers     []Header
		body, runAt string
	}{
		"a header":            {headers: []Header{task, {"eta", "2099-01-02T03:04:05.250000+01:00"}}, runAt: "2099-01-02T03:04:05.25+01:00"},
		"no zone":             {headers: []Header{task, {"eta", "2099-01-02T03:04:05"}}, runAt: due},
		"a past time":         {headers: []Header{task, {"eta", "2001-01-02T03:04:05Z"}}},
		"the job option":      {headers: []Header{{"Workpull-Run-At", "5s"}, task, {"eta", due}}, runAt: "5s"},
		"the eta of a parcel": {headers: []Header{{"eta", due}}, body: `{"task": "deliver", "eta": "` + due + `"}`},
		"version 1 over SQS":  {body: file("celery-sqs-1.txt"), runAt: due},
		"version 2 over SQS":  {body: file("celery-sqs-2.txt"), runAt: due},
	} {
		m := NewMessage("id", "", []byte(c.body), c.headers)
		assert.Equal(t, c.runAt, m.Options["runAt"], name)
		assert.Equal(t, c.body, string(m.Body), name)
	}
}
