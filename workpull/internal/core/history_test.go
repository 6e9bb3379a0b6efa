package core

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestAListOfAHistoryGoesBackWhileJobsFinishAndAreForgotten(t *testing.T) {
	const size = 3 * MaxExamined
	h, now := NewHistory(size, time.Hour), time.Unix(0, 0)
	finish := func(jobs int) {
		for range jobs {
			n := h.Total() + 1
			h.add(finished{job: &Job{ID: fmt.Sprint(n), state: jobFinished, dropped: n%2 == 1}, origin: now})
		}
	}
	finish(size)
	rest := Span{Last: h.Total()}
	list := func(prefix string, limit int) (ids []string) {
		var found []job.Info
		found, rest = h.List(now, rest, &job.Filter{State: job.Confirmed, Prefix: prefix, Group: ""}, limit)
		for i := range found {
			ids = append(ids, found[i].ID)
		}
		return ids
	}
	require.Equal(t, []string{"3000", "2998"}, list("", 2))
	finish(5)
	require.Equal(t, []string{"2996"}, list("", 1))
	require.Empty(t, list("other", 1))
	require.Equal(t, Span{After: 5, Last: 2994 - MaxExamined}, rest)
	finish(1985)
	require.Equal(t, []string{"1994", "1992"}, list("", 9))
	require.Equal(t, rest.After, rest.Last)

	rest, now = Span{Last: h.Total()}, now.Add(time.Hour)
	require.Empty(t, list("", 1))
	require.Equal(t, rest.After, rest.Last)
}
