package dev

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTableShowsUnknownCountsAndEscapesJobIDs(t *testing.T) {
	s := Status{
		Producers: []ProducerStatus{{ProcessStatus: ProcessStatus{Name: "jobs", State: NotReady}, URL: "url"}},
		Pools: []PoolStatus{{Name: "w", Desired: 2, Workers: []WorkerStatus{
			{ProcessStatus: ProcessStatus{Name: "w-0", State: Busy, PID: 7}, Running: []string{"a", "b\n"}},
			{ProcessStatus: ProcessStatus{Name: "w-1", State: Failing, Restarts: 3}},
		}}},
	}
	require.Equal(t, `
PRODUCER  STATE     WAITING  RUNNING  DELAYED  DEAD  DONE  URL
jobs      NotReady  -        -        -        -     -     url

POOL  DESIRED  BUSY  IDLE  DECISION
w     2        1     0     -

WORKER  STATE    PID  RESTARTS  JOBS
w-0     Busy     7    0         a, b\n
w-1     Failing  -    3         -`, strings.Join(s.table(), "\n"))
}
