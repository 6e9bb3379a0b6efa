package workpull

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/log"

	"github.com/workpull/operator/workpull/internal/core"
)

// No input is known to cause such a change, so the test supplies the effect.
func TestAnIllegalChangeOfStateIsLoggedAsAnError(t *testing.T) {
	var logged strings.Builder
	system, err := actor.NewActorSystem("test", actor.WithLogger(log.New(log.ErrorLevel, &logged)))
	require.NoError(t, err)
	c := &producerController{node: &node{system: system}, endpoint: &endpoint{spec: &spec{name: "mails"}}}
	c.do(0, &core.Effect{Kind: core.IllegalChange, Reason: "job 7 went from the state finished to dead"})
	require.Contains(t, logged.String(), "mails: illegal change of state: job 7 went from the state finished to dead")
	require.False(t, c.hasFailed())
}
