package elastic

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

func TestActivityOfAPodIsThatOfItsWorkers(t *testing.T) {
	worker := func(identity string, held int) control.Worker {
		return control.Worker{Identity: identity, InFlight: held}
	}
	unsure := control.Worker{Identity: "pod/boot/9", Uncertain: true}
	for name, test := range map[string]struct {
		workers []control.Worker
		want    Activity
	}{
		"no worker":               {nil, Unknown},
		"another pod's":           {[]control.Worker{worker("pod2/boot/0", 1)}, Unknown},
		"no job":                  {[]control.Worker{worker("pod/boot/0", 0), worker("pod/boot/1", 0)}, Idle},
		"a job, first":            {[]control.Worker{worker("pod/boot/0", 1), worker("pod/boot/1", 0)}, Busy},
		"a job, last":             {[]control.Worker{worker("pod/boot/0", 0), worker("pod/boot/1", 2)}, Busy},
		"one may have a job":      {[]control.Worker{worker("pod/boot/0", 0), unsure}, Unknown},
		"one may, before another": {[]control.Worker{unsure, worker("pod/boot/0", 0)}, Unknown},
		"one may, and one has":    {[]control.Worker{unsure, worker("pod/boot/0", 1)}, Busy},
	} {
		t.Run(name, func(t *testing.T) {
			pods := activities(holdings(&control.Snapshot{Producer: report.Producer{Workers: test.workers}}, time.Time{}))
			require.Equal(t, test.want, pods[types.UID("pod")])
		})
	}
}
