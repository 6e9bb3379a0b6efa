package node_test

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/runtime/node"
)

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// health counts the lists and the failures of a watch.
type health struct {
	book
	lists, losses atomic.Int32
}

func (h *health) Listed() { h.lists.Add(1) }
func (h *health) Lost()   { h.losses.Add(1) }

// A new egress policy drops packets, so no error arrives. client-go also hides time-outs and closed connections of a watch.
func TestAWatchThatIsCutOffCountsAsLost(t *testing.T) {
	for name, fail := range map[string]func(*http.Request) error{
		"silence":            func(r *http.Request) error { <-r.Context().Done(); return r.Context().Err() },
		"time-outs":          func(*http.Request) error { time.Sleep(time.Second); return context.DeadlineExceeded },
		"closed connections": func(*http.Request) error { return io.EOF },
	} {
		synctest.Test(t, func(t *testing.T) {
			var cutOff atomic.Bool
			api, err := corev1client.NewForConfigAndClient(&rest.Config{QPS: -1}, &http.Client{Transport: roundTrip(func(r *http.Request) (*http.Response, error) {
				if cutOff.Load() {
					return nil, fail(r)
				}
				body := `{"kind": "PodList", "apiVersion": "v1", "metadata": {"resourceVersion": "1"}}`
				if lasts, err := time.ParseDuration(r.URL.Query().Get("timeoutSeconds") + "s"); err == nil {
					time.Sleep(lasts)
					body = ""
				}
				return &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body))}, nil
			})})
			require.NoError(t, err)
			ctx, stop := context.WithCancel(t.Context())
			h, ended := &health{}, make(chan struct{})
			go func() { node.NewPods(api, "default", quiet()).Addresses(ctx, "jobs", h); close(ended) }()
			defer func() { stop(); <-ended }()

			time.Sleep(10 * time.Minute)
			require.Equal(t, [2]int32{1, 0}, [2]int32{h.lists.Load(), h.losses.Load()}, "a watch that works is resumed")
			cutOff.Store(true)
			time.Sleep(2 * time.Minute)
			require.Positive(t, h.losses.Load(), name)
		})
	}
}
