package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

func TestTopShowsATemplatesErrorWhileAPoolHasGoneBack(t *testing.T) {
	var r reading
	r.Status, r.Pools = &job.Status{TemplateReason: "no such module"}, []site.Pool{{Name: "mailers"}}
	require.Empty(t, r.templateError())
	r.Pools[0].Problems = []string{"the workers fail; " + display.WentBack}
	require.Equal(t, []string{"The last error of a new template was: no such module"}, r.templateError())
}

func TestTopHasOneRowForTheIdleSlotsOfAPod(t *testing.T) {
	var slots []job.WorkerStatus
	for n := range 8 {
		slots = append(slots, job.WorkerStatus{Identity: fmt.Sprint("a/", n), Pod: "light-0"})
	}
	slots[3].Running, slots[3].InFlight, slots[3].Attempt = "mail-1", 1, 1
	var b strings.Builder
	slotTable(&b, append(slots, job.WorkerStatus{Identity: "b/0", Pod: "light-1"}))
	require.Equal(t, `POD      STATE           FOR  ATTEMPT  RUNS
light-0  busy            -    1        mail-1
light-0  idle (7 slots)  -    -        -
light-1  idle            -    -        -
`, b.String())
}

func TestTopShowsOnlyTheBusiestKinds(t *testing.T) {
	show := func(lanes ...job.LaneStatus) string {
		return tables([]reading{{Producer: "jobs", Status: &job.Status{Accepting: "yes", Lanes: lanes}}}, true, nil)
	}
	lane := job.LaneStatus{Name: job.DefaultLane, Kinds: []job.KindStatus{{Accepted: 1}}}
	require.Equal(t, show(), show(lane), "a producer without lanes and kinds is like one that knows none")
	require.Equal(t, 2, strings.Count(show(), "\n"))
	for n := range 90 {
		lane.Kinds = append(lane.Kinds, job.KindStatus{Kind: fmt.Sprint("kind-", n), Counts: job.Counts{Dead: n}})
	}
	require.Regexp(t, `\n\nWAITING .* DONE +KIND\n.* kind-89\n(.*\n){9}These are the busiest of 91 kinds`, show(lane))
}
