// Package page serves the page of kubectl workpull ui and of local mode.
//
// A document is a frame that needs no producer. Its script loads the parts of the frame
// repeatedly. So a sick producer holds up only its own part. All links are relative, and all documents
// are in one folder. See docs/decisions/024-page.md.
//
// This package is the operator's own, and is not meant for other programs.
package page

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"embed"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/loopback"
	"github.com/workpull/operator/plugin/site"
)

//go:embed static templates
var files embed.FS

// policy allows no inline script or style, and nothing from another address.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

type server struct {
	ctx     context.Context // ends with the server
	site    site.Site
	watches watches
	days    lastDays
}

// Handler returns the page of a site. Its work ends with ctx.
func Handler(ctx context.Context, where site.Site) http.Handler {
	s := &server{ctx: ctx, site: where, watches: watches{ctx: ctx, site: where}, days: lastDays{of: map[string]lastDay{}}}
	routes := http.NewServeMux()
	routes.Handle("GET /static/{name}", http.FileServerFS(files))
	routes.Handle("GET /{$}", s.document("overview"))
	routes.Handle("GET /jobs", s.document("jobs"))
	routes.Handle("GET /job", s.document("job"))
	routes.Handle("GET /history", s.document("history"))
	routes.Handle("GET /confirm", s.document("confirm"))
	routes.Handle("GET /periodic", s.document("periodic"))
	routes.Handle("GET /run", s.document("run"))
	routes.Handle("GET /copy", s.document("copy"))
	routes.Handle("GET /erase", s.document("erase"))
	routes.Handle("GET /part/overview", s.part("overview", s.overview))
	routes.Handle("GET /part/tabs", s.part("tabs", s.tabs))
	routes.Handle("GET /part/reasons", s.part("reasons", s.reasons))
	routes.Handle("GET /part/matches", s.part("matches", s.matches))
	routes.Handle("GET /part/list", s.part("list", s.asking(loadList)))
	routes.Handle("GET /part/job", s.part("job", s.asking(loadJob)))
	routes.Handle("GET /part/history", s.part("history", s.asking(loadPast)))
	routes.Handle("GET /part/header", s.part("header", s.asking(loadHeader)))
	routes.Handle("GET /part/body", s.part("body", s.asking(orAbsent(loadBody))))
	routes.Handle("GET /part/result", s.part("result", s.asking(orAbsent(loadResult))))
	routes.Handle("GET /part/confirm", s.part("confirm", s.asking(confirm)))
	routes.Handle("GET /part/tag", s.part("tag", s.asking(loadTag)))
	routes.Handle("GET /part/periodic", s.part("periodic", s.asking(loadEntries)))
	routes.Handle("GET /part/run", s.part("run", s.asking(confirmRun)))
	routes.Handle("GET /part/timeline", s.part("timeline", s.asking(loadTimeline)))
	routes.Handle("GET /part/lane", s.part("lane", s.asking(loadLane)))
	routes.Handle("GET /part/copy", s.part("copy", s.asking(loadCopy)))
	routes.Handle("GET /part/erase", s.part("erase", s.asking(confirmErasure)))
	routes.Handle("GET /body", s.download("body", loadBody))
	routes.Handle("GET /result", s.download("result", loadResult))
	routes.HandleFunc("GET /alive", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
	routes.HandleFunc("POST /change", s.change)
	routes.HandleFunc("POST /run", s.run)
	routes.HandleFunc("POST /copy", s.submitCopy)
	routes.HandleFunc("POST /erase", s.erase)
	routes.HandleFunc("POST /pause", s.pause(true))
	routes.HandleFunc("POST /resume", s.pause(false))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "same-origin") // with no-referrer, a form would have the Origin null
		header.Set("Cache-Control", "no-store")
		if problem, wanted := loopback.Check(r); problem != "" {
			http.Error(w, problem+"; wanted "+wanted+". Paste the address into the browser.", http.StatusForbidden)
			return
		}
		routes.ServeHTTP(w, r)
	})
}

// Start serves the page on a port of 127.0.0.1 until ctx ends. Port 0 is a free one. The address has a
// secret, because other users of the machine can connect, and the page has this user's rights.
func Start(ctx context.Context, where site.Site, port int) (address string, err error) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return "", err
	}
	secret := strings.ToLower(rand.Text())
	page := http.StripPrefix("/"+secret, Handler(ctx, where))
	web := &http.Server{ReadHeaderTimeout: 5 * time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch first, _, slash := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/"); {
		case subtle.ConstantTimeCompare([]byte(first), []byte(secret)) == 0:
			http.Error(w, "Open the whole address that kubectl workpull ui has printed. Each start has a new one.", http.StatusForbidden)
		case !slash:
			http.Redirect(w, r, "/"+secret+"/", http.StatusFound)
		default:
			page.ServeHTTP(w, r)
		}
	})}
	go func() { _ = web.Serve(listener) }() // until it is closed
	context.AfterFunc(ctx, func() { _ = web.Close() })
	return fmt.Sprintf("http://%s/%s/", listener.Addr(), secret), nil
}
