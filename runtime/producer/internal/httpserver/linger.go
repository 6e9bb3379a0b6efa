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
		body := &upload{ReadCloser: r.Body}
		r = r.WithContext(r.Context()) // a copy, because net/http inspects the body of the original
		r.Body = body
		next.ServeHTTP(&earlyAnswer{ResponseWriter: w, body: body}, r)
		if body.ended {
			return
		}
		connection := http.NewResponseController(w)
		if err := connection.Flush(); err == nil {
			_, _ = io.CopyN(io.Discard, s.TimedBody(body, connection, s.LingerTime, s.LingerSilence), lingerBytes) // any error ends the connection
		}
	})
}

// upload is the body of a request, and knows whether it was read to its end.
type upload struct {
	io.ReadCloser
	ended bool
}

// Read notes the end.
func (u *upload) Read(p []byte) (int, error) {
	n, err := u.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		u.ended = true
	}
	return n, err
}

// earlyAnswer announces the end of a connection whose request is not read to its end.
type earlyAnswer struct {
	http.ResponseWriter
	body *upload
}

// WriteHeader adds "Connection: close", without which the server would read some of
// the body before it answers.
func (a *earlyAnswer) WriteHeader(code int) {
	if !a.body.ended {
		a.Header().Set("Connection", "close")
	}
	a.ResponseWriter.WriteHeader(code)
}

// Unwrap is for http.ResponseController.
func (a *earlyAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }
