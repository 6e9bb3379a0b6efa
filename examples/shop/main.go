// Command shop is a whole application with background jobs. "shop web" is its web service, and "shop worker" is its
// worker. They read these environment variables:
//
//	JOBS_URL   the URL of the Producer (http://127.0.0.1:8080)
//	LISTEN     the address of the web service (127.0.0.1:8000)
//	MAIL_URL   the URL to which the worker posts each mail (none: it prints the mails)
package main

import (
	"cmp"
	"context"
	"log"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/runtime/worker"
)

func main() {
	switch {
	case len(os.Args) == 2 && os.Args[1] == "worker":
		worker.Main(handlers{connect(client.Config{}), os.Getenv("MAIL_URL")}.byKind())
	case len(os.Args) == 2 && os.Args[1] == "web":
		// A person waits for the answer, so give up much sooner than by default.
		if err := serve(connect(client.Config{RetryFor: 2 * time.Second, RequestTimeout: 3 * time.Second})); err != nil {
			log.Fatal(err)
		}
	default:
		log.Fatal("usage: shop web | shop worker")
	}
}

func connect(config client.Config) *client.Client {
	jobs, err := client.New(cmp.Or(os.Getenv("JOBS_URL"), "http://127.0.0.1:8080"), config)
	if err != nil {
		log.Fatal(err)
	}
	return jobs
}

// serve runs the web service until SIGTERM or Ctrl-C, and then completes the open requests.
func serve(jobs *client.Client) error {
	server := &http.Server{
		Addr:         cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8000"),
		Handler:      web{jobs}.routes(),
		ReadTimeout:  10 * time.Second,
		WriteTimeout: 20 * time.Second,
		IdleTimeout:  2 * time.Minute,
	}

	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	log.Printf("serving on %s", server.Addr)
	select {
	case err := <-failed:
		return err
	case <-stopping.Done():
	}
	ctx, cancel := context.WithTimeout(context.Background(), server.WriteTimeout)
	defer cancel()
	return server.Shutdown(ctx)
}
