package memory

const (
	// keptJobs is how many completed jobs a bounded store remembers, of those with a result and of the others.
	keptJobs = 10_000
	// resultRoom is the memory within which it remembers more jobs with a result. It holds about 150,000.
	resultRoom = 24 << 20
	// completedBytes is about the memory of a completed job, beside its id and its digest.
	completedBytes = 128
)

// NewBounded is like New, and makes the store fit for a process that runs for long. Such a store forgets a completed job
// when its window ends, or when 10,000 later ones have completed. It keeps a job with a result for longer, while
// 24 MiB hold the later ones of those. A load returns every payload, as workpull.WithReliableQueueInMemory needs it.
//
// Call it before the store is first used.
func NewBounded(name string) *Queue {
	s := find(name)
	s.Lock()
	defer s.Unlock()
	if s.bounds == nil {
		s.bounds = &bounds{withResult: completions{room: resultRoom}}
	}
	return New(name)
}

// bounds chooses the completed jobs that a bounded store forgets.
type bounds struct{ plain, withResult completions }

func (b *bounds) add(j *job) {
	c := &b.plain
	if j.hasResult {
		c = &b.withResult
	}
	c.jobs, c.bytes = append(c.jobs, j), c.bytes+j.completedBytes()
}

// trim removes the jobs that have expired or have no room.
func (b *bounds) trim(expired func(*job) bool, remove func(*job)) {
	for _, c := range []*completions{&b.plain, &b.withResult} {
		for len(c.jobs) > 0 && (len(c.jobs) > keptJobs && c.bytes > c.room || expired(c.jobs[0])) {
			remove(c.jobs[0])
			c.bytes -= c.jobs[0].completedBytes()
			c.jobs[0], c.jobs = nil, c.jobs[1:]
		}
	}
}

// completions are completed jobs, the oldest first.
type completions struct {
	jobs        []*job
	bytes, room int
}

func (j *job) completedBytes() int { return completedBytes + len(j.id) + len(j.digest) }
