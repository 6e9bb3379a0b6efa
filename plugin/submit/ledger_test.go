package submit

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/jobfile"
)

var (
	created    = httpapi.Receipt{State: job.Waiting}
	sameBody   = httpapi.Receipt{State: job.Confirmed, Known: true, SameBody: new(true)}
	answerLost = httpapi.Receipt{State: job.Confirmed, SameBody: new(true)}
)

const (
	monday, tuesday = `{"id":"k","json":1}`, `{"id":"k","json":2}`
	modelA, modelB  = `{"id":"k","json":1,"header":{"model":"a"}}`, `{"id":"k","json":1,"header":{"model":"b"}}`
)

// judged returns the Match for one batch line, in a run of its own. The producer keeps ids for an hour.
func judged(t *testing.T, dir, line string, receipt httpapi.Receipt, hour int) Match {
	t.Helper()
	s, _ := spoolOf(t, line, jobfile.Options{Format: "batch"}, Naming{})
	l := &Ledger{Spool: s, Window: time.Hour, Now: func() time.Time { return time.Date(2027, 1, 4, hour, 0, 0, 0, time.UTC) }}
	l.Share(dir)
	var part []spooled
	for j, err := range s.all() {
		require.NoError(t, err)
		part = append(part, j)
	}
	answers, err := l.judge(part, []httpapi.Outcome{{Receipt: receipt}})
	require.NoError(t, err)
	require.NoError(t, l.Close(false))
	return answers[0].Match
}

func TestAJobIsARowsOwnOnlyIfThatIsShown(t *testing.T) {
	for name, c := range map[string]struct {
		made, row string
		receipt   httpapi.Receipt
		hour      int
		want      Match
	}{
		"the producer has compared":        {"", monday, sameBody, 0, Own},
		"the id has the payload's hash":    {"", `{"json":1,"header":{"model":"a"}}`, sameBody, 0, Own},
		"nobody has compared the headers":  {"", modelA, sameBody, 0, UnknownSetting},
		"the ledger has the work":          {modelA, modelA, sameBody, 0, Own},
		"in another spelling":              {modelA, `{"header":{"Model":"a","traceparent":"x"},"id":"k","json":1,"priority":"low"}`, sameBody, 0, Own},
		"the latest job counts":            {modelA + " " + modelB, modelA, sameBody, 0, OtherSetting},
		"another header":                   {modelA, modelB, sameBody, 0, OtherSetting},
		"another header and a lost answer": {modelA, modelB, answerLost, 0, OtherSetting},
		"only a lost answer":               {"", modelB, answerLost, 0, Own},
		"a header less":                    {modelA, monday, sameBody, 2, OtherSetting},
		"another content type":             {monday, `{"id":"k","text":"1"}`, sameBody, 0, OtherSetting},
		"the id may have a new job":        {modelA, modelA, sameBody, 2, UnknownSetting},
		"the id has a new job":             {monday, tuesday, sameBody, 2, Own},
	} {
		dir := t.TempDir()
		for line := range strings.FieldsSeq(c.made) {
			judged(t, dir, line, created, 0)
		}
		for range 2 { // asking proves nothing
			require.Equal(t, c.want, judged(t, dir, c.row, c.receipt, c.hour), name)
		}
	}
}

func TestAFullLedgerIsStillRead(t *testing.T) {
	dir := t.TempDir()
	judged(t, dir, modelA, created, 0)
	require.NoError(t, os.Truncate(filepath.Join(dir, "ledger"), ledgerBytes+1))
	require.Equal(t, Own, judged(t, dir, modelA, sameBody, 0))
	require.FileExists(t, filepath.Join(dir, "ledger.old"))
}

func FuzzADamagedLedgerTakesNewEntries(f *testing.F) {
	f.Add([]byte("torn"))
	f.Fuzz(func(t *testing.T, content []byte) {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "ledger"), content, 0o600))
		judged(t, dir, modelA, created, 0)
		require.Equal(t, Own, judged(t, dir, modelA, sameBody, 0))
	})
}

func TestARecordContinuesOnlyItsGroup(t *testing.T) {
	dir := t.TempDir()
	interrupt := func(group string) (earlier int) {
		s, _ := spoolOf(t, "[1,2]", jobfile.Options{}, Naming{Group: group})
		r := NewRecord(s)
		require.NoError(t, r.Open(s, dir, "jobs", false))
		earlier, _ = r.Accepted()
		r.marks[0] = accepted
		require.NoError(t, r.store(0, 0))
		require.NoError(t, r.Close(true))
		return earlier
	}
	interrupt("red")
	for _, want := range []int{0, 1} {
		require.Equal(t, want, interrupt("blue"))
	}
}
