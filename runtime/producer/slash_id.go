package producer

import (
	"net/http"
	"net/url"
	"regexp"
)

var slashIDPath = regexp.MustCompile(`^/v1/jobs/%2[Ff](/[a-z]+)?$`)

// routeSlashID routes the requests for the job with the id "/". ServeMux takes the segment %2F
// for a trailing slash, which matches no wildcard.
func routeSlashID(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		match := slashIDPath.FindStringSubmatch(r.URL.RawPath)
		if match == nil {
			mux.ServeHTTP(w, r)
			return
		}
		handler, _ := mux.Handler(&http.Request{Method: r.Method, URL: &url.URL{Path: "/v1/jobs/id" + match[1]}})
		r.SetPathValue("id", "/")
		handler.ServeHTTP(w, r)
	})
}
