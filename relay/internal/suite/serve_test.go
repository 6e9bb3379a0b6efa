package suite

import (
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
)

var serve = flag.Bool("serve", false, "run the brokers until an interrupt, as make brokers does")

// TestServe gives a developer the brokers of the suite, each with an empty queue.
func TestServe(t *testing.T) {
	if !*serve {
		t.Skip("run make brokers")
	}
	interrupted, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	for _, name := range []string{"rabbitmq-3", "rabbitmq-4", "sqs"} {
		arguments, environment := sources[name](t, true).command()
		fmt.Printf("\n%s:\n  %s --producer URL\n", name, strings.Join(append(append(environment, "workpull-relay"), arguments...), " "))
	}
	fmt.Println("\nPress Ctrl-C to end the brokers and delete their messages.")
	<-interrupted.Done()
}
