package stock

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/runtime/control"
)

// redraw is the time from one frame on a terminal to the next.
const redraw = time.Second

func topCommand(environment map[string]string, out io.Writer) *cobra.Command {
	var producer address
	var once bool
	command := &cobra.Command{
		Use:   "top",
		Short: "Show the backlog and the state of each worker",
		Long: `Show how many jobs wait, how long a job takes, and the state of each worker,
with the progress of its job.

Run it in the producer's pod. For the Producer NAME:

  kubectl exec -it service/NAME -- /workpull top

On a terminal it updates until you press q or Ctrl-C. Otherwise, or with --once,
it prints the current state.

  WAITING    jobs without a worker          BUFFERED  jobs that wait at a worker
  RUNNING    jobs in a worker's handler     DELAYED   failed or snoozed jobs that wait to run again
  DEAD       jobs that failed for good      OLDEST    age of the oldest waiting or buffered job
  IN/S       jobs accepted per second       OUT/S     jobs finished per second
  JOB TIME   how long a job takes           SCHEDULED jobs that wait for their run-at time
  ?          unknown`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			screen := terminal(out)
			if once {
				screen = nil
			}
			return producer.ask(command, func(ctx context.Context, client *control.Client) error {
				if screen != nil {
					var restore func()
					ctx, restore = untilQuit(ctx)
					defer restore()
				}
				return top(ctx, client, out, screen)
			})
		},
	}
	producer.flag(command, environment)
	command.Flags().BoolVar(&once, "once", false, "print the current state and exit, even on a terminal")
	return command
}

// top shows the state of a producer: once, or on a screen until ctx ends.
func top(ctx context.Context, client *control.Client, out io.Writer, screen screen) error {
	views, stop := watch(ctx, client)
	defer stop()
	view, err := present(ctx, views)
	if err != nil {
		return err
	}
	if screen != nil {
		return follow(ctx, view, views, out, screen)
	}
	_, err = io.WriteString(out, text(view, time.Now()))
	return err
}

// watch sends what becomes known of a producer, until stop is called.
func watch(ctx context.Context, client *control.Client) (_ <-chan control.View, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	views, ended := make(chan control.View), make(chan struct{})
	go func() {
		defer close(ended)
		client.Watch(ctx, func(v control.View) {
			select {
			case views <- v:
			case <-ctx.Done():
			}
		})
	}()
	return views, func() {
		cancel()
		<-ended
	}
}

// follow draws the latest view every second until ctx ends.
func follow(ctx context.Context, view control.View, views <-chan control.View, out io.Writer, screen screen) error {
	lines, _ := screen()
	fmt.Fprint(out, strings.Repeat("\r\n", lines)) // scrolls what is on the screen up instead of drawing over it
	defer fmt.Fprint(out, "\r\n")
	draw := time.NewTimer(0)
	defer draw.Stop()
	var asked time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case view = <-views:
		case <-draw.C:
			lines, columns := screen()
			picture := frame(text(view, time.Now()), lines, columns)
			if time.Since(asked) >= statusInterval {
				asked = time.Now()
				picture += statusRequest
			}
			if _, err := io.WriteString(out, picture); err != nil {
				return err
			}
			draw.Reset(redraw)
		}
	}
}

var errInterrupted = errors.New("interrupted")
