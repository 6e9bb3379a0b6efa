package producer

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/keys"
)

func TestSecuredGoesByWhatThePodsReport(t *testing.T) {
	const mutual = v1alpha1.TransportMutualTLS
	podOf := func(s *state) corev1.Pod {
		p := s.producer.DeepCopy()
		p.Spec.Security.Transport = mutual
		return corev1.Pod{Spec: children.ProducerTemplate(p, children.StockImage{}).Spec, Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: v1alpha1.ProducerContainer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}}}
	}
	for name, c := range map[string]struct {
		change func(*state)
		want   string
	}{
		"all is set":            {func(*state) {}, "True Verified"},
		"no answer yet":         {func(s *state) { s.jobs.Pod = "an earlier one" }, "False NotVerified"},
		"nothing is set":        {func(s *state) { s.producer.Spec.Intake.Auth = nil }, "True Verified"},
		"anyone is a caller":    {func(s *state) { s.producer.Spec.Intake.Auth.Callers = []v1alpha1.Caller{{Anyone: true}} }, "False IntakeOpen"},
		"the callers are stale": {func(s *state) { s.transport.keysErr = keys.ErrFull }, "False NotVerified"},
	} {
		s := testState(func(*state) {})
		s.producer.Spec.Intake.Auth, s.transport.asked = &v1alpha1.IntakeAuth{}, mutual
		s.pods = []corev1.Pod{podOf(&s)}
		s.pods[0].UID, s.jobs = "active", elastic.Jobs{Pod: "active"}
		c.change(&s)
		got := secured(s, mutual)
		require.Equal(t, c.want, string(got.Status)+" "+got.Reason, name)
		if got.Reason == v1alpha1.ReasonVerified && s.producer.Spec.Intake.Auth != nil {
			require.NotContains(t, got.Message, "clear text")
			s.producer.Spec.Sources = &[]v1alpha1.Source{{Name: "orders"}}
			require.Contains(t, secured(s, mutual).Message, "clear text", "a relay is a caller")
		}
	}
}

func TestDegradedNamesAFullSecret(t *testing.T) {
	got := degraded(testState(func(s *state) { s.transport.keysErr = keys.ErrFull }), outcome{}, trouble{})
	require.Equal(t, "True SecretFull", string(got.Status)+" "+got.Reason)
	require.Contains(t, got.Message, "create this Producer in another namespace")
}
