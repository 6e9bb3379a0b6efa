package canary

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAKindThatTheCodeLacksIsNoEvidence(t *testing.T) {
	for reason, want := range map[string]Stage{
		`unknown kind "digest"; wanted one of "mail"`:                           Clear,
		`500: unknown kind "digest"; wanted one of "mail"`:                      Clear,
		`500: 'digest' is not declared as a task in this worker; wanted a task`: Clear,
		`500: cannot create the object: unknown kind "Deployment"`:              Doubted,
		`wrong password`: Doubted,
	} {
		var c Comparison
		c.Use(Set{Name: "release", Against: "old"})
		c.CanaryFailed(&Mark{}, Run{Kind: "digest", Reason: reason})
		require.Equal(t, want, c.Tally(0).Stage, reason)
	}
}

func TestALeavingTemplateKillsNoJobOfANewKind(t *testing.T) {
	var c Comparison
	c.Use(Set{Name: "old", Successor: "release"})
	require.Positive(t, c.CanaryFailed(&Mark{}, Run{Kind: "digest", Reason: `unknown kind "digest"`, Last: true}))
}
