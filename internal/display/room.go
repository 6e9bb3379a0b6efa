package display

import (
	"fmt"
	"strings"

	"github.com/workpull/operator/job"
)

// LacksRoom returns sentences about the jobs that wait for room in a queue, and about the use of that room. It returns
// none while the queue has room.
func LacksRoom(r *job.Room) (texts []string) {
	if r.DeferredResults > 0 {
		texts = append(texts, fmt.Sprintf("The queue has no room for the results of %s, so only joins start until older results expire. "+
			"To go on sooner, enlarge its volume or database, or shorten spec.delivery.results.retention. "+
			"Keep the workers running meanwhile, because they remember the results.", Counted(r.DeferredResults, "job")))
	}
	if r.HeldJobs > 0 {
		remedy := "enlarge the queue's volume"
		if r.Size == 0 {
			remedy = "raise the producer's memory limit"
		}
		texts = append(texts, fmt.Sprintf("There is no room for the results of %s, because the tag %q takes %s and keeps that until its join has run. "+
			"Other jobs go on. Unless other results expire, %s, or cancel the tag's jobs and its join.",
			Counted(r.HeldJobs, "waiting job"), r.HeldTag, mebibytes(r.HeldTagBytes), remedy))
	}
	if len(texts) > 0 || r.Size > 0 && r.Free == 0 {
		texts = append(texts, roomUse(r))
	}
	return texts
}

func roomUse(r *job.Room) string {
	uses := []string{mebibytes(r.Results) + " of results", mebibytes(r.Outcomes) + " of outcomes of tags", mebibytes(r.History) + " of history"}
	if r.Size == 0 {
		return fmt.Sprintf("The queue has %s, and %s.", strings.Join(uses[:2], ", "), uses[2])
	}
	return fmt.Sprintf("The queue's volume of %s has %s of jobs, %s, and %s free for new jobs.", mebibytes(r.Size), mebibytes(r.Jobs), strings.Join(uses, ", "), mebibytes(r.Free))
}

func mebibytes(bytes int) string { return fmt.Sprintf("%.0f MiB", float64(bytes)/(1<<20)) }
