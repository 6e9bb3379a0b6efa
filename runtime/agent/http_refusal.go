package agent

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/html"

	"github.com/workpull/operator/internal/mask"
)

// maxRefusalBytes is how much of a body is read for a reason. A debug page can begin with long styles and scripts.
const maxRefusalBytes = 1 << 20

// markup tells a page from plain text, which Flask, Express and PHP send as text/html too.
var markup = regexp.MustCompile(`(?i)<(!doctype html|html|style|br)\b|</[a-z]`)

// refusal is a response other than 2xx.
type refusal struct {
	code        int
	contentType string
	location    string // of a redirect
	text        string // of the body
	page        bool   // the body was HTML
}

func readRefusal(response *http.Response) refusal {
	r := refusal{code: response.StatusCode, contentType: strings.ToLower(response.Header.Get("Content-Type"))}
	if r.code/100 == 3 {
		r.location = oneLine(response.Header.Get("Location"))
	}
	decoded, err := decode(response.Body, response.Header)
	if err != nil {
		decoded = response.Body
	}
	body, _ := io.ReadAll(io.LimitReader(decoded, maxRefusalBytes)) // the status decides, even if the body breaks off
	if r.page = (r.contentType == "" || strings.Contains(r.contentType, "html")) && markup.Match(body); r.page {
		r.text = textOfPage(string(body))
	} else {
		r.text = linesOfEnds(body)
	}
	return r
}

// textOfPage returns the start of the text of HTML in one line, without its styles and scripts.
func textOfPage(page string) string {
	var text strings.Builder
	for tokens, hidden := html.NewTokenizer(strings.NewReader(page)), false; ; {
		switch kind := tokens.Next(); {
		case kind == html.ErrorToken, text.Len() > maxTailBytes:
			return mask.Text(oneLine(startOf(text.String(), maxTailBytes)))
		case kind != html.TextToken:
			name, _ := tokens.TagName()
			hidden = kind == html.StartTagToken && slices.Contains([]string{"style", "script", "noscript"}, string(name))
			text.WriteByte(' ')
		case !hidden:
			text.Write(bytes.TrimSpace(tokens.Text()))
		}
	}
}

// reason returns the status code, the text and the advice in at most maxReasonBytes. Empty advice is left out.
func (r refusal) reason(advice ...string) string {
	code, end := fmt.Sprint(r.code, ": "), ""
	for _, a := range advice {
		if a != "" {
			end += "; " + a
		}
	}
	shorten := bothEndsOf
	if r.page { // a debug page ends with the server's settings and variables
		shorten = startOf
	}
	text := shorten(cmp.Or(r.text, http.StatusText(r.code)), maxReasonBytes-len(code)-len(end))
	return strings.TrimSuffix(code+text, ": ") + end
}

// generic reports whether the body looks like the framework's, and not like a message of the route.
func (r refusal) generic() bool {
	name := strings.TrimSuffix(http.StatusText(r.code), " Entity") // newer servers call 422 "Unprocessable Content"
	return r.page || r.text == "" || strings.Contains(r.text, name)
}

// adviceOnGuards returns the usual remedy if a web app seems to have refused the request in a host, HTTPS, CSRF or login check.
func (r refusal) adviceOnGuards(path, host string) string {
	switch to, err := url.Parse(r.location); {
	case err == nil && to.Scheme == "https" && to.RequestURI() == path:
		return "the app redirects to HTTPS: set X-Forwarded-Proto to https in spec.worker.handler.http.headers, and let the app trust that header"
	case !r.generic():
	case r.code == http.StatusBadRequest:
		return fmt.Sprintf("if the app refuses the host %s, set Host in spec.worker.handler.http.headers", startOf(host, 100))
	case r.code == http.StatusUnauthorized, r.code == http.StatusForbidden:
		return "exempt the route from CSRF checks and logins, or set Host or Authorization in spec.worker.handler.http.headers"
	case r.code == http.StatusUnprocessableEntity, r.code == 419: // Laravel's code
		return "frameworks send this status for a missing CSRF token: exempt the route, in Rails with skip_forgery_protection"
	}
	return ""
}

// adviceOnJob returns the usual remedy if the pool's settings or the job's content type may be the cause.
func (r refusal) adviceOnJob(body []byte, contentType string) string {
	switch r.code {
	case http.StatusServiceUnavailable, http.StatusConflict:
		return "if the server is only loading or busy, list this code in spec.worker.handler.http.unavailableOn"
	case http.StatusNotFound, http.StatusMethodNotAllowed:
		if r.generic() {
			return "set spec.worker.handler.http.path to a route that takes a POST"
		}
	case http.StatusUnsupportedMediaType, http.StatusUnprocessableEntity:
		wantsJSON := r.code == http.StatusUnsupportedMediaType || strings.Contains(r.contentType, "json")
		if wantsJSON && !strings.Contains(strings.ToLower(contentType), "json") && bytes.ContainsAny(body, "{[") && json.Valid(body) {
			return "the job is JSON, but its Content-Type is not: submit it as application/json, or set that in spec.worker.handler.http.headers"
		}
	}
	return ""
}
