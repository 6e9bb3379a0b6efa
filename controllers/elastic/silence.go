package elastic

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/control"
)

// causeOf returns the likely cause of a silence and its remedy. It does not quote the error, which changes from one
// attempt to the next.
func causeOf(err error) string {
	switch {
	case errors.Is(err, errServiceOff):
		return fmt.Sprintf("its control service is off; remove %s=0 from its template", podenv.ControlPort)
	case err != nil && strings.Contains(err.Error(), "certificate"):
		return "it does not have the operator's TLS keys; if this lasts more than two minutes, check its node and the operator's log"
	case err != nil && strings.Contains(err.Error(), "connection refused"): // gRPC keeps only the text
		return fmt.Sprintf("its control port (%d) refuses connections; allow the port in your NetworkPolicy", podenv.DefaultControlPort)
	}
	return fmt.Sprintf("its control port (%d) does not answer; allow the port in your NetworkPolicy or service mesh, and see the operator's log", podenv.DefaultControlPort)
}

// silence decides when the log has the reason why a producer says nothing: once for each of its
// pods, and once while none is active.
type silence struct {
	pod       types.UID // that is listened to, or ""
	since     time.Time
	explained bool
}

// observe reports whether to log the reason now, or else when to look again. That is 0 for never.
func (s *silence) observe(pod types.UID, silent bool, now time.Time) (explain bool, again time.Duration) {
	if pod != s.pod || s.since.IsZero() {
		*s = silence{pod: pod, since: now}
	}
	if !silent {
		s.explained = false
		return false, 0
	}
	if s.explained {
		return false, 0
	}
	if wait := s.since.Add(control.StaleAfter).Sub(now); wait > 0 {
		return false, wait
	}
	s.explained = true
	return true, 0
}
