package job_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/job"
)

func TestOnlyTheIDOfARunHasADueTime(t *testing.T) {
	due := time.Date(2027, 3, 1, 1, 0, 0, 5, time.UTC)
	assert.Equal(t, due, job.DueTime(job.RunID("a:b", due.In(time.FixedZone("", 3600)))))
	for _, id := range []string{"", "ann@example.com", "a@2027-13-01T01:00:00Z", "@2027-03-01T01:00:00Z", "a@2027-03-01T01:00:00+01:00"} {
		assert.Zero(t, job.DueTime(id), id)
	}
}
