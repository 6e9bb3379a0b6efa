package job

// Room says what takes the room of a producer's queue, and which jobs wait for room. The sizes are estimates in bytes.
type Room struct {
	// Size is that of the queue's volume, and Free what new jobs may still take of it. Jobs is what the unfinished and
	// dead ones take. Only an embedded queue has these three.
	Size int `json:"size,omitempty"`
	Free int `json:"free,omitempty"`
	Jobs int `json:"jobs,omitempty"`
	// Outcomes are those of tags with their results, and Results all other results. History has the summaries and bodies
	// of finished jobs. These three are counted before the queue compresses them.
	Results  int `json:"results,omitempty"`
	Outcomes int `json:"outcomes,omitempty"`
	History  int `json:"history,omitempty"`
	// DeferredResults counts the finished jobs whose results wait for room. Only joins start while there are any.
	DeferredResults int `json:"deferredResults,omitempty"`
	// HeldJobs counts the jobs with the detail NoRoom. HeldTag is the tag among theirs whose set takes the most room, and
	// HeldTagBytes is that room.
	HeldJobs     int    `json:"heldJobs,omitempty"`
	HeldTag      string `json:"heldTag,omitempty"`
	HeldTagBytes int    `json:"heldTagBytes,omitempty"`
}
