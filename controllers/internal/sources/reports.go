package sources

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"strconv"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/relaystatus"
)

const (
	// mostMisses is the number of unanswered requests in a row after which a relay counts as silent.
	mostMisses = 5
	// reportBytes is how much of an answer's header and of its body is read.
	reportBytes = 16 << 10
)

// pace has the intervals at which relays are polled. The slow one is for a relay that passes on messages. Any other relay is
// polled at the fast one, so that its recovery shows soon.
type pace struct{ fast, slow, timeout time.Duration }

var usualPace = pace{fast: time.Second, slow: 5 * time.Second, timeout: 3 * time.Second}

var _ source.Source = (*Reports)(nil)

// Reports polls each running relay in the background. It is an event source of controller-runtime, and queues a Producer for
// a reconcile when one of its reports changes. The zero value is ready for use, and polls nothing until it is started.
type Reports struct {
	pace pace // zero for usualPace

	mu         sync.Mutex
	begin      func(producer types.NamespacedName, f *follower) // nil before Start
	byProducer map[types.NamespacedName]map[string]*follower    // then by source
}

// follower polls one process of a relay. A restarted container gets a new follower.
type follower struct {
	process process
	stop    context.CancelFunc
	answer  answer // guarded by Reports.mu
}

type process struct {
	pod      types.UID
	address  string
	restarts int32
}

// answer is what a relay last said. The zero value is that of a relay which has not answered yet.
type answer struct {
	report *relaystatus.Report
	silent bool
}

// String names this event source in controller-runtime's log.
func (r *Reports) String() string { return "relays" }

// Start implements source.Source.
func (r *Reports) Start(ctx context.Context, producers workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byProducer = map[types.NamespacedName]map[string]*follower{}
	r.begin = func(producer types.NamespacedName, f *follower) {
		ctx, stop := context.WithCancel(ctx)
		f.stop = stop
		go r.poll(ctx, f, func() { producers.Add(reconcile.Request{NamespacedName: producer}) })
	}
	return nil
}

// follow starts polling these pods of a Producer, and stops polling its others. It returns their last answers without waiting.
// The keys of both maps are the names of sources.
func (r *Reports) follow(producer types.NamespacedName, pods map[string]*corev1.Pod) map[string]answer {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.begin == nil {
		return nil
	}
	before, after, answers := r.byProducer[producer], map[string]*follower{}, map[string]answer{}
	for name, pod := range pods {
		p := process{pod.UID, net.JoinHostPort(pod.Status.PodIP, healthPort(pod)), podstate.Container(pod, v1alpha1.RelayContainer).RestartCount}
		f := before[name]
		if f == nil || f.process != p {
			f = &follower{process: p}
			r.begin(producer, f)
		}
		after[name], answers[name] = f, f.answer
	}
	for name, f := range before {
		if after[name] != f {
			f.stop()
		}
	}
	if r.byProducer[producer] = after; len(after) == 0 {
		delete(r.byProducer, producer)
	}
	return answers
}

// healthPort reads the relay's health port from the pod, because an earlier operator may have chosen another one.
func healthPort(pod *corev1.Pod) string {
	port := strconv.Itoa(podenv.DefaultHealthPort)
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		for _, e := range c.Env {
			if _, given, err := net.SplitHostPort(e.Value); err == nil && e.Name == relaystatus.EnvHealthAddress && c.Name == v1alpha1.RelayContainer {
				port = given
			}
		}
	}
	return port
}

func (r *Reports) poll(ctx context.Context, f *follower, changed func()) {
	timing := cmp.Or(r.pace, usualPace)
	// The client uses no proxy, and follows no redirect.
	client := &http.Client{
		Transport: &http.Transport{MaxResponseHeaderBytes: reportBytes}, Timeout: timing.timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	defer client.CloseIdleConnections()
	for misses := 0; ; {
		interval := timing.fast
		report, err := ask(ctx, client, f.process.address)
		if misses++; err == nil {
			misses = 0
		}
		if (err == nil || misses >= mostMisses) && r.store(f, answer{report: report, silent: err != nil}) {
			changed()
		}
		if misses >= mostMisses || err == nil && (report.State == relaystatus.Working || report.State == relaystatus.ProducerFull) {
			interval = timing.slow
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
	}
}

// store reports whether the answer differs from the last one.
func (r *Reports) store(f *follower, a answer) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := f.answer
	f.answer = a
	return !reflect.DeepEqual(before, a)
}

func ask(ctx context.Context, client *http.Client, address string) (*relaystatus.Report, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+relaystatus.Path, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, reportBytes))
	if err != nil {
		return nil, err
	}
	report := new(relaystatus.Report)
	if json.Unmarshal(text, report) != nil || response.StatusCode != http.StatusOK || report.State == "" {
		return nil, fmt.Errorf("the server at %s is no relay", address)
	}
	return report, nil
}
