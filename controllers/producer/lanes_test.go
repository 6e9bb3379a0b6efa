package producer

import (
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
)

func TestWhatOnlyTheProducerKnowsOfItsLanesIsReported(t *testing.T) {
	pages := []v1alpha1.Lane{{Name: "pages"}}
	for name, test := range map[string]struct {
		lanes           []v1alpha1.Lane
		jobs            elastic.Jobs
		reason, message string
	}{
		"the manifest was applied again without a pool": {pages, elastic.Jobs{Unserved: "pages"}, v1alpha1.ReasonNoPool, "dedicated: false"},
		"a lane was renamed":                            {pages, elastic.Jobs{Unserved: "scans"}, v1alpha1.ReasonLaneRemoved, "aliases: [scans]"},
		"the last lane was removed":                     {nil, elastic.Jobs{Unserved: "pages"}, v1alpha1.ReasonLaneRemoved, "aliases: [pages]"},
		"a queue is misspelled":                         {pages, elastic.Jobs{UnknownQueues: `"page"`}, v1alpha1.ReasonUnknownQueue, `queue "page" are in the lane default`},
		"the answer is outdated":                        {pages, elastic.Jobs{Unserved: "scans", LanesVersion: "old"}, v1alpha1.ReasonAsExpected, "each lane has a pool"},
	} {
		s := state{producer: &v1alpha1.Producer{Spec: v1alpha1.ProducerSpec{Lanes: &test.lanes}}, jobs: test.jobs}
		s.lanes.pools = children.PoolLanes{"light": nil}
		if s.lanes.config = children.Lanes(s.producer, s.lanes.pools); s.jobs.LanesVersion == "" {
			s.jobs.LanesVersion = s.lanes.config.Version()
		}
		var status v1alpha1.ProducerStatus
		withLanes(&status, &s, metav1.Condition{})
		require.Len(t, status.Conditions, 1, name)
		require.Equal(t, test.reason, status.Conditions[0].Reason, name)
		require.Contains(t, status.Conditions[0].Message, test.message, name)
	}
}
