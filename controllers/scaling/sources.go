package scaling

// addSources counts the messages in the producer's sources as queued jobs.
//
// Their groups are not known. But the jobs of full groups pile up in the backlog while others pass. So if half of the
// waiting jobs are in full groups, the messages count as blocked, and get only the slots that those groups may use.
func (d *demand) addSources(s *Snapshot) {
	messages := float64(s.InSources)
	d.queued, d.jobs = d.queued+messages, d.jobs+messages
	inFull := s.Blocked
	for _, c := range s.FullGroupClasses {
		inFull += max(0, c.Slots-c.Dispatched)
	}
	if s.Blocked > 0 && 2*inFull >= s.Waiting {
		d.blocked += messages
	}
}
