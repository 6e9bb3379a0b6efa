package agent

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/runtime/worker"
)

// logHeader has a part of a job's output in an informational response, with percent-encoding.
const logHeader = "Workpull-Log"

// jobLog takes the lines of one job. It keeps them for a failure, and prints them with the job's id.
type jobLog struct {
	kept, printed io.Writer
	secrets       mask.Secrets
	id            string
	attempt       int
}

func newJobLog(ctx context.Context, job *worker.Job, printed io.Writer, secrets mask.Secrets) *jobLog {
	return &jobLog{worker.Log(ctx), printed, secrets, job.ID, job.Attempt}
}

// Write takes one line.
func (l *jobLog) Write(line []byte) (int, error) {
	_, _ = l.kept.Write(line) // it takes everything
	_, err := io.WriteString(l.printed, withJob(l.secrets.Text(string(line)), l.id, l.attempt))
	return len(line), err
}

// withJob names a job at the end of a line, or inside it if the line is a JSON object. Parsers of either kind go on working.
func withJob(line, id string, attempt int) string {
	text, complete := strings.CutSuffix(line, "\n")
	if text = strings.TrimSuffix(text, "\r"); !complete || strings.TrimSpace(text) == "" {
		return line
	}
	quoted, _ := json.Marshal(id) // a string has a JSON form
	if strings.HasPrefix(text, `{"`) && strings.HasSuffix(text, "}") {
		return `{"job":` + string(quoted) + `,"attempt":` + strconv.Itoa(attempt) + "," + text[1:] + "\n"
	}
	if strings.ContainsAny(id, " =") || len(quoted) != len(id)+2 {
		id = string(quoted)
	}
	return text + " job=" + id + " attempt=" + strconv.Itoa(attempt) + "\n"
}

// readLog returns the lines in the body of a request.
func readLog(r *http.Request) (string, *problem) {
	if _, p := queryOf(r); p != nil {
		return "", p
	}
	var end tail
	if _, err := io.Copy(&end, r.Body); err != nil {
		return "", brokenBody(err)
	}
	return strings.TrimSuffix(string(end.last), "\n") + "\n", nil
}
