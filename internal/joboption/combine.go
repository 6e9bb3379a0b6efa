package joboption

// CombineHeader marks a batch whose lines are the single submissions of unrelated callers. A producer that
// takes such batches sets it in its answers to single submissions.
const CombineHeader = "Workpull-Combine"

// The limits of a batch with CombineHeader.
const (
	CombinedLines = 128
	CombinedBytes = 64 << 10
)
