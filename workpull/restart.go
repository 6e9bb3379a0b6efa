package workpull

import "time"

// WithReliableRestarts has the controller call restart for a worker whose process fails every job, while no other
// worker succeeds. That process should take no more jobs, and restart once its running jobs have ended. If they take
// much longer than within, they are likely to succeed, and it should go on instead.
//
// The controller calls restart in its own turn, so it must not block. The option does not move with a relocated endpoint.
func WithReliableRestarts(restart func(identity string, within time.Duration)) ProducerOption {
	return func(s *spec) error {
		if restart == nil {
			return &OptionError{Option: "WithReliableRestarts", Got: "nil", Want: "a function"}
		}
		s.restart = restart
		return nil
	}
}
