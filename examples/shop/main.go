// Command shop is a whole application that makes invoices in the background. "shop web" is its web
// service, and "shop worker" is its worker. The web service reads these environment variables:
//
//	LISTEN                the address to listen on (127.0.0.1:8000)
//	INVOICES_URL          the URL of the Producer (http://127.0.0.1:8080)
//	INVOICES_TOKEN_FILE   the file with the token for the Producer (none)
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
		worker.Main(worker.JSON(makeInvoice))
	case len(os.Args) == 2 && os.Args[1] == "web":
		if err := serve(); err != nil {
			log.Fatal(err)
		}
	default:
		log.Fatal("usage: shop web | shop worker")
	}
}

// serve runs the web service until SIGTERM or Ctrl-C, and then completes the open requests.
func serve() error {
	invoices, err := client.New(cmp.Or(os.Getenv("INVOICES_URL"), "http://127.0.0.1:8080"), client.Config{
		TokenFile: os.Getenv("INVOICES_TOKEN_FILE"),
		// A person waits for the answer, so give up much sooner than by default.
		RetryFor:       2 * time.Second,
		RequestTimeout: 3 * time.Second,
	})
	if err != nil {
		return err
	}
	server := &http.Server{
		Addr:         cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8000"),
		Handler:      web{invoices}.routes(),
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
