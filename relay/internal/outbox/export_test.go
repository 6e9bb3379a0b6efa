package outbox

import "time"

// SetFirstPause replaces firstPause.
func (s *Source) SetFirstPause(d time.Duration) { s.firstPause = d }
