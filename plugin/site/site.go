// Package site finds Producers and WorkerPools for the plug-in: in a namespace of a cluster, in
// local mode, or behind one URL.
//
// This package is the operator's own, and is not meant for other programs.
package site

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/runtime/producer"
)

// Site is where Producers and their pools run.
type Site interface {
	// String completes "There is no Producer ...", as in "in namespace shop".
	String() string
	// Producers and Pools are sorted by name. A site without access to pools returns ErrNoPools.
	Producers(ctx context.Context) ([]*Producer, error)
	Pools(ctx context.Context) ([]Pool, error)
	// Producer returns one of Producers.
	Producer(ctx context.Context, name string) (*Producer, error)
	// WatchPods follows the worker pods until ctx ends. The function returns the latest ones, and may
	// wait for them.
	WatchPods(ctx context.Context) func(context.Context) ([]Pod, error)
	// Suspend sets spec.suspend of a pool.
	Suspend(ctx context.Context, pool string, suspend bool) error
	// PauseLane adds a lane to spec.pausedLanes of a Producer, or removes it.
	PauseLane(ctx context.Context, producer, lane string, pause bool) (LaneChange, error)
	// Run runs a command of the program workpull beside a producer. In may be nil.
	Run(ctx context.Context, producer string, arguments []string, in io.Reader, out, report io.Writer) error
}

// LaneChange is the outcome of Site.PauseLane.
type LaneChange struct {
	Changed bool
	// Applier is the tool, such as helm, whose next apply of the manifest is known to undo the change.
	Applier string
}

// ErrNoPools is the error of a site that is only the URL of a producer.
var ErrNoPools = errors.New("--url leads to a producer alone, and this needs its cluster or local mode: leave --url out")

// ErrFailed is the error of a command of Run that has failed. The last line of its report says why.
var ErrFailed = errors.New("the command has failed")

// unseenSpec is said of an object whose status is older than its spec.
const unseenSpec = "the operator has not seen the latest spec yet"

// lookupTimeout bounds a request to the API server or to local mode, and the first request to a URL.
const lookupTimeout = 15 * time.Second

// Producer is a client that follows a Producer through restarts and fail-overs.
type Producer struct {
	httpapi.Client
	Name string
	// Namespace is set only in a site of all namespaces.
	Namespace string
	// Key differs between Producers of one name.
	Key string
	// Ephemeral is set if an embedded queue ends with its pod.
	Ephemeral bool
	// Dir is a folder that is deleted with the queue. Only local mode has one.
	Dir string
	// Sources are as they were when the Producer was read. Only a cluster has them.
	Sources []v1alpha1.SourceStatus
	// Crashes says how its process has ended, if it kept ending or had just restarted when the Producer was read.
	Crashes string
}

// WithCrashes puts the Crashes of a Producer before the error of a request, which is mostly just their effect.
func WithCrashes(err error, crashes string) error {
	if crashes == "" || strings.Contains(err.Error(), crashes) {
		return err
	}
	return fmt.Errorf("%s (%w)", crashes, err)
}

// Forbidden reports whether a request has failed because the user lacks a permission.
func Forbidden(err error) bool {
	// client-go keeps only the text of a refused upgrade.
	return apierrors.IsForbidden(err) || httpapi.Refused(err, http.StatusForbidden) || strings.Contains(err.Error(), " is forbidden: ")
}

// Status returns the producer's counts and workers.
func (p *Producer) Status(ctx context.Context) (s *producer.Status, err error) {
	err = p.Retry(ctx, func() error {
		answer, err := p.Send(ctx, http.MethodGet, statusPath, nil)
		if err == nil {
			s, err = statusOf(answer)
		}
		return err
	})
	return s, err
}

const statusPath = "/v1/status"

// statusOf decodes an answer. A producer that has no counts gives a status and an error.
func statusOf(answer *httpapi.Answer) (*producer.Status, error) {
	s := new(producer.Status)
	switch err := json.Unmarshal(answer.Body, s); {
	case err != nil || s.Producer == "" || s.Accepting == "":
		if err := answer.Decode(new(struct{})); err != nil && !errors.Is(err, httpapi.ErrNoRoute) {
			return nil, err
		}
		return nil, httpapi.Final{Err: fmt.Errorf("the answer is not the status of a producer: %d %s", answer.Status, answer.Excerpt())}
	case answer.Status != http.StatusOK:
		return s, notAccepting(s)
	}
	return s, nil
}

func notAccepting(s *producer.Status) error {
	return errors.New(strings.TrimPrefix(s.Accepting, "no: "))
}

// Refusal says why a producer accepts no jobs. It is empty if it does.
func Refusal(s *producer.Status) string {
	if s.Accepting == "yes" {
		return ""
	}
	return notAccepting(s).Error()
}

// Waiting counts the waiting jobs, including those that are buffered at workers.
func Waiting(s *producer.Status) int { return s.Waiting + s.InFlight - s.Running }

// Pool is the state of a WorkerPool. The numbers count pods.
type Pool struct {
	Name      string `json:"name"`
	Producer  string `json:"producer"`
	Suspended bool   `json:"suspended"`
	Desired   int    `json:"desired"`
	Ready     int    `json:"ready"`
	Starting  int    `json:"starting"`
	// Stopping pods are retiring or terminating.
	Stopping int `json:"stopping"`
	Failed   int `json:"failed"`
	// Namespace is set only in a site of all namespaces.
	Namespace string `json:"-"`
	// Busy and Idle are the counts in the status of a pool in a cluster.
	Busy, Idle int `json:"-"`
	// LimitedBy and Decision explain Desired. They are empty without autoscaling.
	LimitedBy string `json:"limitedBy,omitempty"`
	Decision  string `json:"decision,omitempty"`
	// IdleTimeoutSeconds is the idle timeout that the operator chose, or zero if the pool sets its own.
	IdleTimeoutSeconds int `json:"idleTimeoutSeconds,omitempty"`
	// Problems are the messages of the conditions that are not as they should be.
	Problems []string `json:"problems,omitempty"`
	// Pending says why the value of Suspended is not in effect yet. It is empty if it is.
	Pending string `json:"-"`
	// SuspendApplier is the tool, such as helm, whose manifest is known to state that value.
	SuspendApplier string `json:"-"`
	// Budget is nil unless the pool names one.
	Budget *Budget `json:"budget,omitempty"`
}

// NotFoundError is the error for a name that a site does not have.
type NotFoundError struct {
	Site       Site
	Kind, Name string
	// Known are the names that it has.
	Known []string
}

func (e *NotFoundError) Error() string {
	const most = 10
	text, known := fmt.Sprintf("there is no %s %q %s", e.Kind, e.Name, e.Site), e.Known
	switch n := len(known); {
	case n == 0:
		return text
	case n > most:
		known = append(known[:most:most], fmt.Sprintf("%d others", n-most))
	}
	return text + "; it has " + strings.Join(known, ", ")
}

// Names returns the names of Producers.
func Names(producers []*Producer) []string {
	names := make([]string, len(producers))
	for i, p := range producers {
		names[i] = p.Name
	}
	return names
}

// find returns the Producer of a name among all of a site.
func find(ctx context.Context, s Site, name string) (*Producer, error) {
	all, err := s.Producers(ctx)
	if err != nil {
		return nil, err
	}
	if i := slices.Index(Names(all), name); i >= 0 {
		return all[i], nil
	}
	return nil, &NotFoundError{s, "Producer", name, Names(all)}
}
