package stock

import (
	"context"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/runtime/control"
)

// recallTime is longer than the jobs that a worker has not started need to come back.
const recallTime = 250 * time.Millisecond

func retireCommand(environment map[string]string, out io.Writer) *cobra.Command {
	var wait bool
	var producer address
	command := &cobra.Command{
		Use:   "retire POD...",
		Short: "Stop dispatching jobs to the workers in a pod",
		Long: `Stop dispatching jobs to the workers in a pod until workpull release. The workers finish
their running jobs. Their buffered jobs are requeued.

Run it in the producer's pod. For the Producer NAME:

  kubectl exec service/NAME -- /workpull retire --wait POD

POD is the name of a worker's pod. If its workers have not registered yet, use the
pod's UID:

  kubectl get pod POD -o jsonpath='{.metadata.uid}'`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, names []string) error {
			return producer.ask(command, withPods(names, func(ctx context.Context, client *control.Client, pods []pod) error {
				if err := retire(ctx, client, pods, out); err != nil || !wait {
					return err
				}
				return awaitEmpty(ctx, client, pods, out, command.ErrOrStderr())
			}))
		},
	}
	producer.flag(command, environment)
	command.Flags().BoolVar(&wait, "wait", false, "return once the pods have held no job for "+registration.String())
	return command
}

func releaseCommand(environment map[string]string, out io.Writer) *cobra.Command {
	var producer address
	command := &cobra.Command{
		Use:   "release POD...",
		Short: "Resume dispatching jobs to the workers in a retired pod",
		Long:  `Undo workpull retire. POD is the pod's name or UID, as for retire.`,
		Args:  cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, names []string) error {
			return producer.ask(command, withPods(names, func(ctx context.Context, client *control.Client, pods []pod) error {
				if err := client.ReleasePods(ctx, uids(pods)...); err != nil {
					return err
				}
				for _, p := range pods {
					fmt.Fprintf(out, "%s receives jobs again\n", p.name)
				}
				return nil
			}))
		},
	}
	producer.flag(command, environment)
	return command
}

// withPods looks pods up for a command that needs them.
func withPods(names []string, do func(context.Context, *control.Client, []pod) error) func(context.Context, *control.Client) error {
	return func(ctx context.Context, client *control.Client) error {
		pods, err := find(ctx, client, names)
		if err != nil {
			return err
		}
		return do(ctx, client, pods)
	}
}

func uids(pods []pod) []string {
	all := make([]string, len(pods))
	for i := range pods {
		all[i] = pods[i].uid
	}
	return all
}

var uidForm = regexp.MustCompile(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`)

// find looks pods up among those whose workers are registered. Any UID is taken as it is.
func find(ctx context.Context, client *control.Client, names []string) ([]pod, error) {
	views, stop := watch(ctx, client)
	defer stop()
	for {
		view, err := present(ctx, views)
		if err != nil {
			return nil, err
		}
		pods, err := findIn(view.Snapshot, names)
		if err == nil || !isNew(view.Snapshot) {
			return pods, err
		}
	}
}

// isNew reports whether workers may still be about to register with a controller that has just
// begun.
func isNew(s *control.Snapshot) bool {
	for i := range s.Workers {
		if s.At.Sub(s.Workers[i].Since) >= registration {
			return false
		}
	}
	return len(s.Workers) > 0
}

func findIn(s *control.Snapshot, names []string) ([]pod, error) {
	known := map[string]string{}
	for i := range s.Workers {
		w := &s.Workers[i]
		if w.Pod != "" {
			known[w.Pod] = w.PodUID()
		}
	}
	pods := make([]pod, 0, len(names))
	for _, name := range names {
		name = strings.TrimPrefix(name, "pod/")
		uid, registered := known[name]
		switch {
		case registered:
		case uidForm.MatchString(name):
			uid = strings.ToLower(name)
		default:
			return nil, fmt.Errorf("no worker of pod %q is registered with this producer: want %s, or the UID of a pod that is starting", name, among(known))
		}
		if !slices.ContainsFunc(pods, func(p pod) bool { return p.uid == uid }) {
			pods = append(pods, pod{name: name, uid: uid, seen: registered})
		}
	}
	return pods, nil
}

// among names some of the pods that are known.
func among(known map[string]string) string {
	names := slices.Sorted(maps.Keys(known))
	for i := range names {
		names[i] = display.Plain(names[i], shownText)
	}
	switch n := len(names); {
	case n == 0:
		return "a pod of its pools (none is registered now)"
	case n > 5:
		return fmt.Sprintf("%s or one of %d others", strings.Join(names[:5], ", "), n-5)
	}
	return strings.Join(names, " or ")
}

// retire retires pods and says what they hold once their waiting jobs have left.
func retire(ctx context.Context, client *control.Client, pods []pod, out io.Writer) error {
	if _, err := client.RetirePods(ctx, uids(pods)...); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return errInterrupted
	case <-time.After(recallTime):
	}
	answers, err := client.RetirePods(ctx, uids(pods)...)
	if err != nil {
		return err
	}
	for i := range answers {
		workers, held := answers[i].Workers, answers[i].Held
		pods[i].seen, pods[i].idle = pods[i].seen || workers > 0, workers > 0 && held == 0
		pods[i].say(out, workers, held)
	}
	return nil
}
