package httpserver

import (
	"errors"
	"io"
	"net/http"
)

const (
	// lingerBytes bounds what is discarded of one body.
	lingerBytes = 256 << 20
	// net/http itself discards the rest of a body of less than shortBody bytes, unless the
	// client has asked it to close the connection.
	shortBody = 256 << 10
)

// lingering adds a lingering close to a handler: after an early answer, it reads and discards the rest of the body.
// Many clients send their whole body before they read. If the connection were closed meanwhile, the kernel would
// reset it, and the client would lose the answer.
func (s *Server) lingering(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 || r.ContentLength > 0 && r.ContentLength < shortBody && !r.Close {
			next.ServeHTTP(w, r)
			return
		}
		body := &trackedBody{ReadCloser: r.Body}
		r = r.WithContext(r.Context()) // a copy, because net/http inspects the body of the original
		r.Body = body
		next.ServeHTTP(&earlyAnswerWriter{ResponseWriter: w, body: body}, r)
		if body.ended {
			return
		}
		connection := http.NewResponseController(w)
		if err := connection.Flush(); err == nil {
			// Any error ends the connection.
			_, _ = io.CopyN(io.Discard, s.TimedBody(body, connection, s.LingerTime, s.LingerSilence), lingerBytes)
		}
	})
}

// trackedBody is the body of a request. It records whether it was read to its end.
type trackedBody struct {
	io.ReadCloser
	ended bool
}

// Read implements io.Reader.
func (u *trackedBody) Read(p []byte) (int, error) {
	n, err := u.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		u.ended = true
	}
	return n, err
}

// earlyAnswerWriter tells the client that the connection will close, if the handler answers before it has read the
// whole body.
type earlyAnswerWriter struct {
	http.ResponseWriter
	body *trackedBody
}

// WriteHeader adds "Connection: close", without which the server would read some of
// the body before it answers.
func (a *earlyAnswerWriter) WriteHeader(code int) {
	if !a.body.ended {
		a.Header().Set("Connection", "close")
	}
	a.ResponseWriter.WriteHeader(code)
}

// Unwrap is for http.ResponseController.
func (a *earlyAnswerWriter) Unwrap() http.ResponseWriter { return a.ResponseWriter }
