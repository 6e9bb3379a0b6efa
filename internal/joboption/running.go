package joboption

// Running is the job whose handler makes a request. Its ID is empty if the handler has returned.
type Running struct{ ID, Tag, After string }

// RunningKey is the key of a Running in a handler's context.
type RunningKey struct{}
