package job

// Limits of a Result, in bytes.
const (
	// MaxResultBytes is the highest limit that a producer can have for a Body.
	MaxResultBytes = 8 << 20
	// MaxContentTypeBytes bounds a ContentType.
	MaxContentTypeBytes = 256
)

// Result is what a handler returned for a job that it completed. An empty Body is no result.
type Result struct {
	Body []byte
	// ContentType is the media type of the body. It may be empty. One that is too long or is not
	// printable ASCII is not kept.
	ContentType string
}
