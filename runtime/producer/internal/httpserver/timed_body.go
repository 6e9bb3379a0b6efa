package httpserver

import (
	"context"
	"io"
	"net/http"
	"time"
)

// timedBody is a request's body with two time limits. All of it must arrive before end, and no read may wait longer
// than silence.
type timedBody struct {
	body       io.Reader
	connection *http.ResponseController
	ctx        context.Context
	end        time.Time
	silence    time.Duration
}

// Read must not be called after the body's end. The server reads the connection itself from then
// on, and a deadline that passes would cancel all later requests on it.
func (b *timedBody) Read(p []byte) (int, error) {
	until := time.Now().Add(b.silence)
	if until.After(b.end) {
		until = b.end
	}
	// The deadline is set before the check, so that it cannot replace the one that Interrupt sets.
	if err := b.connection.SetReadDeadline(until); err != nil {
		return 0, err
	}
	if err := b.ctx.Err(); err != nil {
		_ = b.connection.SetReadDeadline(time.Unix(1, 0)) // otherwise the server would wait for the rest of the body
		return 0, err
	}
	return b.body.Read(p)
}

// TimedBody returns a body that must arrive within total from now, with no pause longer than silence. These limits
// replace ReadTimeout.
func (s *Server) TimedBody(body io.Reader, connection *http.ResponseController, total, silence time.Duration) io.Reader {
	return &timedBody{body: body, connection: connection, ctx: s.Context(), end: time.Now().Add(total), silence: silence}
}
