package canary

import "time"

// Mark is what a job remembers of its failures in a comparison.
type Mark struct {
	in        *Comparison
	doubt     uint16 // the id of the latest doubt that has counted the job
	confirmed uint16 // the low bits of the kind's confirmations at the job's first failure
	failures  uint8  // at canaries, up to many
	spares    uint8
	flags     uint8
}

const (
	// A witness is retried soon and without a charge, so that the verdict does not depend on the backoff.
	witness = 1 << iota
	// A singled-out job has failed before and after a canary confirmed another job of its kind.
	singledOut
	// A cleared job has failed at the last good template too, so it says nothing about the canaries.
	cleared
	// canariesTurn: the next run should be at a canary.
	canariesTurn
	// A hung job has far outlasted its kind at a canary.
	hung
)

func (m *Mark) is(flag uint8) bool { return m.flags&flag != 0 }

func (m *Mark) set(flag uint8, on bool) {
	if m.flags &^= flag; on {
		m.flags |= flag
	}
}

// beyondChance reports whether canaries are known to be unable to do the job.
func (m *Mark) beyondChance() bool { return m.failures == many || m.is(hung) }

// FailedIn returns the comparison whose canaries have failed the job, while that comparison can still lead to a verdict.
func (m *Mark) FailedIn() *Comparison {
	if m.in == nil || m.is(cleared) || m.in.Against == "" || m.in.Final {
		return nil
	}
	return m.in
}

// IsWitness reports whether the next runs of the job decide about a template.
func (m *Mark) IsWitness() bool { return m.is(witness) && m.FailedIn() != nil }

// Awaits returns the comparison in which the job is a witness, and whether it is the canaries' turn. The comparison is nil
// unless both templates can take jobs. In a busy pool, chance would not bring the job to the right one.
func (m *Mark) Awaits() (_ *Comparison, canaries bool) {
	if !m.IsWitness() || !m.in.ready || m.is(canariesTurn) && !m.in.canariesReady {
		return nil, false
	}
	return m.in, m.is(canariesTurn)
}

// A spared job waits for a second, and then twice as long each time, up to LongestSpare. The spares end after about half
// an hour, because the other template may be unable to start.
const (
	LongestSpare = time.Minute
	MaxSpares    = 35
)

// Spare returns how long a job waits after a failure that is not charged, or 0 if it has been spared too often.
func (m *Mark) Spare(most uint8) time.Duration {
	if m.spares >= most {
		m.set(witness, false)
		return 0
	}
	m.spares++
	return min(time.Second<<min(m.spares-1, 6), LongestSpare)
}
