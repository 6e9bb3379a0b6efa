package broker

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"time"

	"github.com/workpull/operator/relay/internal/relay"
)

// celeryTask has the fields that tell when a task of Celery is due. Without the task's name, an eta could mean anything.
type celeryTask struct{ Task, ETA string }

// celeryEnvelope is `{"body": ` in Base64. Over SQS, Celery wraps a message and its headers in such an object.
const celeryEnvelope = "eyJib2R5Ijog"

// celeryTime returns the time for which a task of Celery is meant, or the zero time. Celery publishes such a task at once,
// and relies on its consumer to wait. It means UTC by a time without a zone.
func celeryTime(headers map[string]string, body []byte) time.Time {
	task := celeryTask{headers["task"], headers["eta"]}
	if task.Task == "" && bytes.HasPrefix(body, []byte(celeryEnvelope)) {
		var envelope struct {
			Headers celeryTask
			Body    []byte
		}
		text, _ := base64.StdEncoding.AppendDecode(nil, body)
		_ = json.Unmarshal(text, &envelope) // any other body names no task
		task, body = envelope.Headers, envelope.Body
	}
	if task.Task == "" && bytes.Contains(body, []byte(`"eta"`)) && bytes.Contains(body, []byte(`"kwargs"`)) {
		_ = json.Unmarshal(body, &task) // version 1 of Celery's protocol has the fields there
	}
	if task.Task == "" {
		return time.Time{}
	}
	at, _ := relay.ParseTime(task.ETA)
	return at
}
