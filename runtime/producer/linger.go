package producer

import (
	"errors"
	"io"
	"net/http"
	"time"
)

// A client that sends its whole body before it reads has to be heard out: a
// connection that is closed while it sends is reset, and the reset overtakes the
// answer. After an early answer the rest of the body is read and thrown away.
const (
	// lingerTime bounds that reading, and lingerSilence the wait for the next byte.
	lingerTime    = 30 * time.Second
	lingerSilence = 5 * time.Second
	// lingerBytes bounds what is thrown away of one body.
	lingerBytes = 256 << 20
	// shortBody is the length in bytes from which on net/http does not read the rest
	// of a body. A shorter one it reads itself, unless the client asked for the end of
	// the connection.
	shortBody = 256 << 10
)

// lingering has every client read its answer, whatever it still sends.
func (i *intake) lingering(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength == 0 || r.ContentLength > 0 && r.ContentLength < shortBody && !r.Close {
			next.ServeHTTP(w, r)
			return
		}
		body := &upload{ReadCloser: r.Body}
		r = r.WithContext(r.Context()) // a copy: the server looks at the body of its own
		r.Body = body
		next.ServeHTTP(&earlyAnswer{ResponseWriter: w, body: body}, r)
		if body.ended {
			return
		}
		connection := http.NewResponseController(w)
		if err := connection.Flush(); err == nil {
			i.discard(body, connection)
		}
	})
}

// discard reads what a client still sends after its answer.
func (i *intake) discard(body io.Reader, connection *http.ResponseController) {
	limits := i.connections
	_, _ = io.CopyN(io.Discard, i.timed(body, connection, limits.lingerTime, limits.lingerSilence), lingerBytes) // any error ends the connection
}

// upload is the body of a request.
type upload struct {
	io.ReadCloser
	ended bool // it was read to its end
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
