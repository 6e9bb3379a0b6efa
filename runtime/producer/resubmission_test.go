package producer

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/podenv"
)

// verdict puts what an answer says about a resubmission into words.
func verdict(t *testing.T, code int, answer string) string {
	t.Helper()
	var told struct {
		Known    bool
		SameBody *bool
		Warnings []string
	}
	require.NoError(t, json.Unmarshal([]byte(answer), &told))
	words := fmt.Sprint(code)
	if told.Known {
		words += " known"
	}
	if told.SameBody != nil {
		words += map[bool]string{true: " same", false: " different"}[*told.SameBody]
	}
	require.Equal(t, strings.HasSuffix(words, "different"), strings.Contains(strings.Join(told.Warnings, ""), "body differs"), answer)
	return words
}

// resubmits requires the same verdict of both routes.
func (r *running) resubmits(t *testing.T, id, body, want string) {
	t.Helper()
	a := r.call(t, "POST", "/v1/jobs?id="+id, body)
	require.Equal(t, want, verdict(t, a.code, a.body), id)
	b := r.batch(t, fmt.Sprintf(`{"id":%q,"text":%q}`, id, body))
	line, _, _ := strings.Cut(b.body, "\n")
	require.Equal(t, want, verdict(t, b.lines[0].Status, line), id)
}

func TestAResubmissionIsToldWhetherItsBodyDiffers(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxJobBytes: "10"})
	for id, body := range map[string]string{"a": "one", "dropped": "one", "empty": ""} {
		a := r.call(t, "POST", "/v1/jobs?id="+id, body)
		require.Equal(t, "202", verdict(t, a.code, a.body))
	}
	require.Equal(t, 200, r.call(t, "POST", "/v1/jobs/dropped/cancel", "").code)
	r.resubmits(t, "a", "two", "202 known different")
	r.resubmits(t, "a", "one", "202 known same")
	r.resubmits(t, "empty", "", "202 known same")
	r.resubmits(t, "empty", "x", "202 known different")
	r.resubmits(t, "dropped", "two", "409 known different")

	spawnRecorder(t, p, r)
	r.answers(t, 200, "POST", "/v1/jobs?id=a", "one")
	r.resubmits(t, "a", "two", "200 known different")
	r.resubmits(t, "a", "one", "200 known same")
	r.resubmits(t, "a", "too large to be read", "200 known")
}

func TestAResubmissionIsWarnedOfOtherOptions(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	at := time.Now().Add(time.Hour).Round(time.Second)
	first := []string{runAt, at.UTC().Format(time.RFC3339), "Workpull-Group", "acme"}
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x", first...).code)
	kept := r.job(t, "a")
	sameInstant := at.In(time.FixedZone("", 3600)).Format(time.RFC3339)
	require.NotContains(t, r.call(t, "POST", "/v1/jobs?id=a", "x", runAt, sameInstant, "Workpull-Group", "acme", "Workpull-Priority", "normal").body, "warnings")
	warns(t, r.call(t, "POST", "/v1/jobs?id=a", "x", runAt, "2h", "Workpull-Group", "acme").body, "/reschedule to move the job")
	line, _, _ := strings.Cut(r.batch(t, fmt.Sprintf(`{"id":"a","text":"x","runAt":%q}`, sameInstant)).body, "\n")
	warns(t, line, "the option group differs")
	require.Equal(t, kept, r.job(t, "a"))
}
