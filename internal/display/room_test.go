package display_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

func TestTheStatusSaysWhatTakesTheRoom(t *testing.T) {
	const use = "The queue's volume of 128 MiB has 1 MiB of jobs, 2 MiB of results, 70 MiB of outcomes of tags, 3 MiB of history, and 0 MiB free for new jobs."
	full := job.Room{Size: 128 << 20, Jobs: 1 << 20, Results: 2 << 20, Outcomes: 70 << 20, History: 3 << 20}
	say := func(r job.Room, unstored int) string {
		return strings.Join(display.Failing(&job.Status{Room: r, Unstored: unstored}), " ")
	}
	require.Equal(t, use, say(full, 0))
	require.Empty(t, say(job.Room{Size: 128 << 20, Free: 1, Results: 90 << 20}, 0))

	full.DeferredResults = 2
	require.Regexp(t, "^The queue has no room for the results of 2 jobs, so only joins start.* remember the results. "+use+"$", say(full, 2))

	held := job.Room{Outcomes: 70 << 20, HeldJobs: 300, HeldTag: "import", HeldTagBytes: 69 << 20}
	require.Regexp(t, `300 waiting jobs, because the tag "import" takes 69 MiB .* raise the producer's memory limit, .* The queue has 0 MiB of results, 70 MiB`, say(held, 0))
	held.Size = 128 << 20
	require.Contains(t, say(held, 0), "enlarge the queue's volume, or cancel")
}
