package producer

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

func TestBadOptionsAreRefused(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	for _, value := range []string{"", "0s", "30", "169h", "1d", "30s, 1m", strings.Repeat("9", 5000)} {
		a := r.call(t, "POST", "/v1/jobs", "x", "Workpull-Timeout", value)
		require.Equal(t, 400, a.code, value)
		require.Equal(t, fmt.Sprintf("the header Workpull-Timeout is %.64q", value), a.problem(t).Error)
		require.Contains(t, a.problem(t).Wanted, "from 1s to 168h")
	}
	require.Equal(t, 400, r.call(t, "POST", "/v1/batch", `{"text":"x"}`, "Workpull-Timeout", "30").code)
	twice := r.call(t, "POST", "/v1/jobs", "x", "Workpull-Timeout", "1s", "Workpull-Timeout", "1s")
	require.Equal(t, "the header Workpull-Timeout appears 2 times", twice.problem(t).Error)

	var file string
	for _, value := range []string{`30`, `"0s"`, `true`, `{"s":1}`, `"\ud800"`, `"1s","timeout":"2s"`, `null`, `" 2m "`} {
		file += `{"text":"x","timeout":` + value + "}\n"
	}
	require.Equal(t, []int{400, 400, 400, 400, 400, 400, 202, 202}, r.batch(t, file).statuses())
	r.until(t, "two jobs wait", func(s Status) bool { return s.Waiting == 2 })

	warns(t, r.call(t, "POST", "/v1/jobs", "x", "Workpull-Timeout", "1s").body)
	warns(t, r.call(t, "POST", "/v1/jobs", "x", FieldPrefix+"Timeout", "for the handler").body)
}

func TestJobKeepsItsTimeoutAcrossARestart(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	_, r := ready(t, set)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=header", "x", "Workpull-Timeout", "10h").code)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=header", "x", "Workpull-Timeout", "1s").code, "the first job stays")
	require.Equal(t, []int{202, 202}, r.batch(t, `{"id":"line","text":"x","timeout":"100h"}`+"\n"+`{"id":"none","text":"x"}`).statuses())
	request, err := http.NewRequest("POST", r.base+"/v1/batch", strings.NewReader(`{"id":"batch","text":"x"}`+"\n"+`{"id":"own","text":"x","timeout":"30h"}`))
	require.NoError(t, err)
	request.Header.Set("Workpull-Timeout", "20h")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Contains(t, string(answer), `{"accepted":2,"refused":0}`)
	require.NoError(t, r.stop())

	set[podenv.JobTimeout] = "50h"
	p, r := ready(t, set)
	for id, want := range map[string]any{"header": "10h", "line": "100h", "batch": "20h", "own": "30h", "none": nil} {
		require.Equal(t, want, r.answers(t, 200, "GET", "/v1/jobs/"+id, "").fields(t)["timeout"], id)
	}
	spawnScripted(t, p, func(d *workpull.Delivery) (proto.Message, error) {
		deadline, _ := d.Deadline()
		return workpull.NewDead(d, time.Until(deadline).Round(time.Hour).String())
	})
	for id, want := range map[string]string{"header": "10h0m0s", "line": "100h0m0s", "none": "50h0m0s"} {
		r.becomes(t, id, Dead)
		require.Equal(t, want, r.job(t, id).Reason, id)
	}
}
