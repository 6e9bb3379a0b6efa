package core

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Rule 47: ten workers had every tenth of 1,000 jobs. Each returns its youngest job first.
func TestReturnedJobsKeepTheirOrder(t *testing.T) {
	const workers, jobs = 10, 1000
	var l jobList
	l.pushBack(&Job{StoreSequence: jobs})
	for _, worker := range []int{3, 0, 9, 5, 1, 8, 2, 7, 4, 6} {
		for n := jobs - workers + worker; n >= 0; n -= workers {
			l.pushFront(&Job{StoreSequence: uint64(n)})
		}
	}
	for n := range jobs + 1 {
		require.EqualValues(t, n, l.head.StoreSequence)
		l.remove(l.head)
	}
}
