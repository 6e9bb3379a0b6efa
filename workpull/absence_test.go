package workpull

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/log"
)

type levels struct {
	log.Logger
	lines []string
}

func (l *levels) Infof(format string, args ...any) {
	l.lines = append(l.lines, "info "+fmt.Sprintf(format, args...))
}

func (l *levels) Warnf(format string, args ...any) {
	l.lines = append(l.lines, "warn "+fmt.Sprintf(format, args...))
}

func TestAWorkerWarnsOnlyWhenItsProducerStaysAway(t *testing.T) {
	var a absence
	var logged levels
	for second, cause := range []string{"refused", "refused", "unknown", "unknown", "unknown", "unknown", "unknown", "refused"} {
		a.note(&logged, time.Hour+time.Duration(second)*time.Second, cause)
	}
	require.Equal(t, []string{"info refused", "info unknown", "warn unknown"}, logged.lines)

	a.note(&logged, 2*time.Hour, "unknown")
	a.note(&logged, 2*time.Hour, "refused")
	require.Equal(t, []string{"warn refused"}, logged.lines[3:], "another cause is logged after a pause")
}
