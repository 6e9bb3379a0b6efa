// Package loopback protects servers on a loopback address from web sites. Any site can send
// requests there, and can read the answers if it points its own name there.
package loopback

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// Check says why a request may have been made by a web site, and what is wanted. Both are empty for other requests.
func Check(r *http.Request) (problem, wanted string) {
	const local = "a request from a program, or from a page of this address"
	switch origin, site := r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site"); {
	case !Is((&url.URL{Host: r.Host}).Hostname()):
		return fmt.Sprintf("the Host header is %.64q", r.Host), "localhost or a loopback address"
	case origin != "" && origin != "http://"+r.Host:
		return fmt.Sprintf("the request comes from the web site %.64q", origin), local
	case site != "" && site != "same-origin" && site != "none":
		return "the request comes from another web site", local
	}
	return "", ""
}

// Is reports whether a host is localhost or a loopback address.
func Is(host string) bool {
	address, err := netip.ParseAddr(host)
	return err == nil && address.IsLoopback() || strings.EqualFold(host, "localhost")
}
