package submit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/workpull/operator/plugin/jobfile"
)

// joinCheck finds the jobs of a file that come after the last job that waits for their tag. That job could run before they
// are submitted. It has an entry for each tag that a job waits for.
type joinCheck map[string]lastJoin

// lastJoin has the line of the last job that waits for a tag, and that of the first later job with the tag, or 0.
type lastJoin struct{ line, straggler int }

func (c joinCheck) add(j *jobfile.Job) {
	if join, awaited := c[j.Ties.Tag]; awaited && join.straggler == 0 {
		c[j.Ties.Tag] = lastJoin{join.line, j.Line}
	}
	if j.Ties.After != "" {
		c[j.Ties.After] = lastJoin{line: j.Line}
	}
}

func (c joinCheck) problems() (all []error) {
	maps.DeleteFunc(c, func(_ string, join lastJoin) bool { return join.straggler == 0 })
	tags := slices.SortedFunc(maps.Keys(c), func(a, b string) int { return cmp.Compare(c[a].line, c[b].line) })
	for _, tag := range tags[:min(len(tags), maxProblems)] {
		all = append(all, &jobfile.LineError{Line: c[tag].line, Problem: fmt.Sprintf(
			"the job waits for the tag %.64q, but could run before line %d, which has that tag; want it below all jobs with the tag", tag, c[tag].straggler)})
	}
	return all
}
