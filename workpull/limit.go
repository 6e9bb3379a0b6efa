package workpull

// WithReliableBacklogLimit makes the store-ahead a limit of the waiting and delayed jobs. It must be
// at least 1. The controller then asks for no job beyond it, even if workers have demand. Jobs that
// return from workers can still exceed it, so a program that keeps to the limit answers no RequestNext
// while the backlog is full.
//
// The controller calls watch when it starts, and whenever the backlog becomes full or gets room.
// It does so in its turn, so watch must return at once. The option does not move with a relocated endpoint.
func WithReliableBacklogLimit(watch func(full bool)) ProducerOption {
	return func(s *spec) error {
		if watch == nil {
			return &OptionError{Option: "WithReliableBacklogLimit", Got: "nil", Want: "a function"}
		}
		s.backlogWatch = watch
		return nil
	}
}

// reportBacklog calls the watch if the backlog has become full or has room again, or if always is set.
func (c *producerController) reportBacklog(always bool) {
	if watch, full := c.endpoint.spec.backlogWatch, c.core.Full(); watch != nil && (always || full != c.backlogFull) {
		c.backlogFull = full
		watch(full)
	}
}
