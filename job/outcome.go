package job

// Outcome is one job of a tag, with its result.
type Outcome struct {
	ID     string `json:"id"`
	State  State  `json:"state"`
	Detail Detail `json:"detail,omitempty"`
	Kind   string `json:"kind,omitempty"`
	// ReplacedBy is the id of the job for which one with the detail Replaced was dropped.
	ReplacedBy string `json:"replacedBy,omitempty"`
	// Reason is the error of the last failed attempt of a dead or delayed job.
	Reason string `json:"reason,omitempty"`
	// Body and ContentType are the result of a confirmed job. Body is empty if it has none.
	Body        []byte `json:"base64,omitempty"`
	ContentType string `json:"contentType,omitempty"`
	// ResultError says why the result of a confirmed job is missing, although its handler returned one.
	ResultError string `json:"resultError,omitempty"`
}

// Outcomes is a part of the jobs of a tag, in the order in which they were accepted. It is the answer of GET /v1/outcomes.
type Outcomes struct {
	// Outcomes can be empty although there is a Next.
	Outcomes []Outcome `json:"outcomes"`
	// Next is the parameter after of the next page. It is empty in the last page.
	Next string `json:"next,omitempty"`
}

// MaxJoins is how many joins a Joins has at most.
const MaxJoins = 20

// Joins describes the jobs that wait for a tag. It is the answer of GET /v1/joins.
type Joins struct {
	// Joins are the oldest unfinished and dead ones.
	Joins []Info `json:"joins"`
	// Last is the id of the join that was last let run on the tag's latest set. It may have finished.
	Last string `json:"last,omitempty"`
	// Outdated is set if a job of that set has run again since, as after a redrive.
	Outdated bool `json:"outdated,omitempty"`
}
