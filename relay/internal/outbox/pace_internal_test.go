package outbox

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestPace(t *testing.T) {
	const ms = time.Millisecond
	type step struct {
		passResult
		notified   bool // during the wait
		rest, wait time.Duration
	}
	empty, full := passResult{}, passResult{full: true}
	// A search over 300,000 deleted rows, which an open transaction keeps.
	slow, slowRow := passResult{search: 320 * ms}, passResult{search: 320 * ms, moved: true, flowing: true}
	for name, steps := range map[string][]step{
		"pauses double up to the poll interval, and start again after a notification": {
			{empty, false, 0, 40 * ms}, {empty, false, 0, 80 * ms}, {empty, false, 0, 160 * ms}, {empty, false, 0, 200 * ms},
			{empty, true, 0, 200 * ms}, {empty, false, 0, 40 * ms}},
		"a notification ends the pause while a group is full, but does not start the early looks": {
			{full, true, 40 * ms, 0}, {full, true, 50 * ms, 30 * ms}, {full, true, 50 * ms, 110 * ms},
			{passResult{full: true, moved: true}, false, 40 * ms, 0}},
		"slow searches are followed by rests, also if each finds a row": {
			{slowRow, false, 0, 0}, {slowRow, false, 900 * ms, 0}, {slow, false, 900 * ms, 0}, {empty, false, 0, 80 * ms}},
		"a relay that is behind does not rest": {
			{slowRow, false, 0, 0}, {passResult{search: 320 * ms, moved: true, flowing: true, behind: true}, false, 0, 0}},
		"one wait for a lock causes no rest, and two cause a bounded one": {
			{passResult{search: 25 * time.Second}, false, 0, 40 * ms}, {passResult{search: 25 * time.Second}, false, longestRest, 0}},
	} {
		p := pace{first: 40 * ms, pause: 40 * ms, poll: 200 * ms}
		for i, s := range steps {
			rest, wait := p.after(s.passResult)
			assert.Equal(t, []time.Duration{s.rest, s.wait}, []time.Duration{rest, wait}, "%s: step %d", name, i)
			if s.notified {
				p.notified(s.passResult)
			}
		}
	}
}
