package site

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
)

const (
	// logLineBytes is the length at which a line is split.
	logLineBytes = 1 << 20
	// logPause is the time between two looks for new containers, and between two requests for one log.
	logPause = time.Second
)

// Logs is a request for the logs of all pods of an object.
type Logs struct {
	// PodLogOptions apply to each pod. Without a container, it is the pod's main one.
	corev1.PodLogOptions
	AllContainers bool
	// MostStreams bounds the logs that are followed at once.
	MostStreams int
	// Line gets each line without its end, and must not keep it. Its error ends the request. Note gets advice.
	// Both are called concurrently.
	Line func(pod, container string, line []byte) error
	Note func(text string)
}

// logSource is one run of a container.
type logSource struct {
	pod, uid, container string
	restarts            int32
}

// sources returns the containers of a pod that have a log, and whether each still runs.
func (l *Logs) sources(pod *corev1.Pod) (all []logSource, runs []bool) {
	chosen := cmp.Or(l.Container, mainContainer(pod))
	statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	for i := range statuses {
		s := &statuses[i]
		hasLog := s.LastTerminationState.Terminated != nil || !l.Previous && s.State.Waiting == nil
		if hasLog && (l.AllContainers || s.Name == chosen) {
			all, runs = append(all, logSource{pod.Name, string(pod.UID), s.Name, s.RestartCount}), append(runs, s.State.Running != nil)
		}
	}
	return all, runs
}

func mainContainer(pod *corev1.Pod) string {
	switch pod.Labels[v1alpha1.LabelComponent] {
	case v1alpha1.ComponentWorker:
		return v1alpha1.WorkerContainer
	case v1alpha1.ComponentRelay:
		return v1alpha1.RelayContainer
	}
	return v1alpha1.ProducerContainer
}

// Logs reads the logs of the object's pods, one after the other. With Follow, it reads them side by side until ctx ends.
func (o *Object) Logs(ctx context.Context, l *Logs) error {
	pods, err := o.pods(ctx, o.selector())
	if err != nil {
		return err
	}
	slices.SortFunc(pods, func(a, b corev1.Pod) int { return display.ComparePods(a.Name, b.Name) })
	var names []string
	var sources []logSource
	for i := range pods {
		for _, containers := range [][]corev1.Container{pods[i].Spec.InitContainers, pods[i].Spec.Containers} {
			for j := range containers {
				names = append(names, containers[j].Name)
			}
		}
		own, _ := l.sources(&pods[i])
		sources = append(sources, own...)
	}
	if slices.Sort(names); l.Container != "" && len(pods) > 0 && !slices.Contains(names, l.Container) {
		return fmt.Errorf("%s has no container %q: want one of %s", o, l.Container, strings.Join(slices.Compact(names), ", "))
	}
	if len(sources) == 0 {
		l.Note(fmt.Sprintf("%s has %s, and no such log yet.", o, display.Counted(len(pods), "pod")))
	}
	if l.Follow {
		return o.followLogs(ctx, l, sources)
	}
	var failures []error
	for _, source := range sources {
		err := o.copyLog(ctx, l, source, l.PodLogOptions, new(time.Time))
		if isFinal(err) {
			return err
		}
		if err != nil && !apierrors.IsNotFound(err) {
			failures = append(failures, fmt.Errorf("pod %s: %w", source.pod, err))
		}
	}
	return errors.Join(failures...)
}

// isFinal reports whether the logs of all other pods would fail too.
func isFinal(err error) bool {
	_, final := errors.AsType[httpapi.Final](err)
	return final || apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
}

// followLogs follows each run of a container once. Those that are not among the first ones are read from their start.
func (o *Object) followLogs(ctx context.Context, l *Logs, first []logSource) error {
	ctx, end := context.WithCancelCause(ctx)
	var readers sync.WaitGroup
	defer readers.Wait()
	defer end(nil)
	pods := cache.NewSharedInformer(cache.NewFilteredListWatchFromClient(o.cluster.streams.RESTClient(), "pods", o.cluster.namespace,
		func(options *metav1.ListOptions) { options.LabelSelector = o.selector() }), &corev1.Pod{}, 0)
	_ = pods.SetWatchErrorHandler(func(_ *cache.Reflector, err error) { // it has not started
		if isFinal(err) {
			end(err)
		}
	})
	go pods.RunWithContext(ctx)
	cache.WaitForCacheSync(ctx.Done(), pods.HasSynced)

	streams, begun := make(chan struct{}, l.MostStreams), map[logSource]bool{}
	full := sync.OnceFunc(func() {
		l.Note(fmt.Sprintf("Only %s are followed at once. Raise --max-log-requests for the others.", display.Counted(l.MostStreams, "log")))
	})
	for ctx.Err() == nil {
		present := map[logSource]bool{}
		for _, object := range pods.GetStore().List() {
			sources, _ := l.sources(object.(*corev1.Pod))
			for _, source := range sources {
				if present[source] = begun[source]; begun[source] {
					continue
				}
				select {
				case streams <- struct{}{}:
				default:
					full()
					continue
				}
				options := l.PodLogOptions
				if present[source] = true; !slices.Contains(first, source) {
					options.TailLines = nil
				}
				readers.Go(func() {
					defer func() { <-streams }()
					if err := o.followLog(ctx, l, source, options, pods.GetStore()); err != nil {
						end(err)
					}
				})
			}
		}
		begun = present
		_ = sleep.For(ctx, logPause) // the loop checks ctx
	}
	return context.Cause(ctx)
}

// followLog continues a log whose connection breaks off, as long as its container runs.
func (o *Object) followLog(ctx context.Context, l *Logs, source logSource, options corev1.PodLogOptions, pods cache.Store) error {
	at, told := new(time.Time), false
	for {
		err := o.copyLog(ctx, l, source, options, at)
		if isFinal(err) {
			return err
		}
		if err != nil && !told && !apierrors.IsNotFound(err) && ctx.Err() == nil {
			l.Note(fmt.Sprintf("Cannot read the log of pod %s: %v", source.pod, err))
			told = true
		}
		_ = sleep.For(ctx, logPause) // checked below
		pod, exists, _ := pods.GetByKey(o.cluster.namespace + "/" + source.pod)
		if !exists || ctx.Err() != nil {
			return nil
		}
		sources, runs := l.sources(pod.(*corev1.Pod))
		if i := slices.Index(sources, source); i < 0 || !runs[i] {
			return nil
		}
		if !at.IsZero() {
			options.TailLines, options.SinceSeconds, options.SinceTime = nil, nil, &metav1.Time{Time: *at}
		}
	}
}

// copyLog passes on the lines of one request that are later than a time, and moves that time to the last one. A request can name only whole seconds.
func (o *Object) copyLog(ctx context.Context, l *Logs, source logSource, options corev1.PodLogOptions, at *time.Time) error {
	options.Container, options.Timestamps = source.container, true
	stream, err := o.cluster.streams.Pods(o.cluster.namespace).GetLogs(source.pod, &options).Stream(ctx)
	if err != nil {
		return err
	}
	defer stream.Close()
	lines, known := bufio.NewScanner(stream), *at
	lines.Buffer(nil, logLineBytes)
	lines.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		return bufio.ScanLines(data, atEOF || len(data) == logLineBytes)
	})
	for lines.Scan() {
		line := lines.Bytes()
		stamp, rest, _ := bytes.Cut(line, []byte(" "))
		if written, err := time.Parse(time.RFC3339Nano, string(stamp)); err == nil {
			if !written.After(known) {
				continue
			}
			if *at = written; !l.Timestamps {
				line = rest
			}
		}
		if err := l.Line(source.pod, source.container, line); err != nil {
			return httpapi.Final{Err: err}
		}
	}
	return lines.Err()
}
