package relay

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheLogDoesNotRepeatItself(t *testing.T) {
	// An event is ok, full, a minute that passes, or the text of a failure.
	for name, c := range map[string]struct{ events, logged string }{
		"a working relay":            {"ok ok minute ok", "ok"},
		"a lasting failure":          {"down down down minute down down", "down down"},
		"another failure":            {"down down denied denied denied", "down denied"},
		"a text that always changes": {"port1 port2 port3 minute port4 port5", "port1 port4"},
		"a failure that returns":     {"ok down ok down down ok", "ok down ok down ok"},
		"a full producer":            {"full ok full ok minute full", "full ok full"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				m := &monitor{logger: slog.New(slog.NewTextHandler(&log, nil))}
				var logged []string
				for event := range strings.FieldsSeq(c.events) {
					switch log.Reset(); event {
					case "ok":
						m.working()
					case "full":
						m.full("the backlog is at its limit")
					case "minute":
						time.Sleep(time.Minute)
					default:
						m.failed(errors.New(event))
					}
					if log.Len() > 0 {
						logged = append(logged, event)
					}
				}
				assert.Equal(t, c.logged, strings.Join(logged, " "))
			})
		})
	}
}
