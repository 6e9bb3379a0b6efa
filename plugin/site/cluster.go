package site

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/plugin/dev/manifest"
)

// fieldManager is the name under which the API server notes changes of the plug-in.
const fieldManager = "kubectl-workpull"

// cluster is one namespace.
type cluster struct {
	config           *rest.Config // without a time-out, for streams
	namespace        string       // empty for all
	objects          dynamic.Interface
	core, streams    *coreclient.CoreV1Client // the second has no time-out
	producers, pools dynamic.ResourceInterface
	listed           atomic.Bool // so the user did mean this cluster
}

// OpenCluster returns the namespace that a kubeconfig selects. It sends no request.
func OpenCluster(kubeconfig clientcmd.ClientConfig) (Site, error) {
	config, err := kubeconfig.ClientConfig()
	if clientcmd.IsEmptyConfig(err) {
		return nil, errors.New("there is no kubeconfig: set KUBECONFIG for a cluster; for local mode, start kubectl workpull dev, or add --url with its port")
	}
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	c := &cluster{config: rest.CopyConfig(config)}
	if c.namespace, _, err = kubeconfig.Namespace(); err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	limit := cmp.Or(config.Timeout, lookupTimeout)
	c.config.Timeout, config.Timeout = 0, 0
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return afterLogin{next, limit} })
	config.QPS = -1 // top asks for all Producers at once, and the API server has its own limits
	objects, err := dynamic.NewForConfig(config)
	if err == nil {
		c.core, err = coreclient.NewForConfig(config)
	}
	if err == nil {
		c.streams, err = coreclient.NewForConfig(c.config)
	}
	if err != nil {
		return nil, fmt.Errorf("use the kubeconfig: %w", err)
	}
	c.objects = objects
	return c.in(c.namespace), nil
}

// LacksWorkpull reports whether a site is a cluster that says that it has no CRDs of Workpull. Every user may ask that.
func LacksWorkpull(ctx context.Context, s Site) bool {
	c, ok := s.(*cluster)
	return ok && apierrors.IsNotFound(c.core.RESTClient().Get().AbsPath("/apis", v1alpha1.GroupVersion.Group).MaxRetries(0).Do(ctx).Error())
}

// InNamespace returns another namespace of a cluster, or any other site as it is. The empty name stands for all
// namespaces. That site can only list its Producers and pools.
func InNamespace(s Site, namespace string) Site {
	if c, ok := s.(*cluster); ok {
		return c.in(namespace)
	}
	return s
}

func (c *cluster) in(namespace string) *cluster {
	other := &cluster{
		config: c.config, namespace: namespace, objects: c.objects, core: c.core, streams: c.streams,
		producers: c.objects.Resource(v1alpha1.GroupVersion.WithResource("producers")).Namespace(namespace),
		pools:     c.objects.Resource(v1alpha1.GroupVersion.WithResource("workerpools")).Namespace(namespace),
	}
	other.listed.Store(c.listed.Load())
	return other
}

// afterLogin limits the time of a request. Unlike rest.Config.Timeout, it leaves out the login of an exec plug-in, which
// can wait for a person at a browser.
type afterLogin struct {
	next  http.RoundTripper
	limit time.Duration
}

// RoundTrip also limits the reading of the answer.
func (a afterLogin) RoundTrip(r *http.Request) (*http.Response, error) {
	web := http.Client{Transport: a.next, Timeout: a.limit, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := web.Do(r)
	return response, errors.Unwrap(err) // the caller adds the URL again
}

func (c *cluster) String() string {
	if c.namespace == "" {
		return "in any namespace"
	}
	return "in namespace " + c.namespace
}

// listFailed explains the error of a list. Only a missing CRD is not found.
func (c *cluster) listFailed(err error) error {
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("the cluster at %s has no CRDs of Workpull: install it, choose another --context, or add --url with the port of local mode", c.config.Host)
	}
	return c.failed(err)
}

// failed adds advice to an error that did not come from the API server.
func (c *cluster) failed(err error) error {
	if _, answered := errors.AsType[*apierrors.StatusError](err); answered {
		return err
	}
	if c.listed.Load() {
		return fmt.Errorf("the cluster does not answer: %w", err)
	}
	return fmt.Errorf("the cluster does not answer (for local mode, add --url with its port): %w", err)
}

func (c *cluster) Producers(ctx context.Context) ([]*Producer, error) {
	list, err := c.producers.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, c.listFailed(err)
	}
	c.listed.Store(true)
	all := make([]*Producer, len(list.Items))
	for i := range list.Items {
		all[i] = c.connect(&list.Items[i])
	}
	return all, nil
}

// Producer needs no right to list.
func (c *cluster) Producer(ctx context.Context, name string) (*Producer, error) {
	object, err := c.producers.Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) || name == "" || len(rest.IsValidPathSegmentName(name)) > 0 {
		p, err := find(ctx, c, name)
		if apierrors.IsForbidden(err) {
			err = &NotFoundError{c, "Producer", name, nil}
		}
		return p, err
	}
	if err != nil {
		return nil, c.failed(err)
	}
	return c.connect(object), nil
}

func (c *cluster) connect(object *unstructured.Unstructured) *Producer {
	if c.namespace == "" {
		p := c.in(object.GetNamespace()).connect(object)
		p.Namespace = object.GetNamespace()
		return p
	}
	forwarded := &http.Transport{DialContext: (&forwarder{cluster: c, producer: object.GetName()}).dial, IdleConnTimeout: idleTimeout, MaxIdleConnsPerHost: idleConnections}
	var p v1alpha1.Producer
	_, _ = untyped.Decode(object.Object, &p) // a field that cannot be read must not keep a command from the producer
	embedded := p.Spec.Queue.Embedded
	return &Producer{
		Client: httpapi.Client{URL: "http://localhost", Transport: forwarded}, // the admin port wants a Host on loopback
		Name:   object.GetName(), Key: string(object.GetUID()), Ephemeral: embedded != nil && embedded.Ephemeral, Sources: sourcesOf(&p),
		Crashes: crashesOf(&p),
	}
}

func crashesOf(p *v1alpha1.Producer) string {
	if c := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionDegraded); c != nil && c.Reason == v1alpha1.ReasonCrashLoopBackOff {
		return c.Message
	}
	return ""
}

// producer reads a Producer. Like the operator, it leaves out the fields that cannot be read.
func (c *cluster) producer(ctx context.Context, name string) (*v1alpha1.Producer, error) {
	object, err := c.producers.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	p := new(v1alpha1.Producer)
	_, err = untyped.Decode(object.Object, p)
	return p, err
}

func (c *cluster) Pools(ctx context.Context) ([]Pool, error) {
	list, err := c.pools.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, c.listFailed(err)
	}
	all := make([]Pool, len(list.Items))
	for i := range list.Items {
		var object v1alpha1.WorkerPool
		if _, err := untyped.Decode(list.Items[i].Object, &object); err != nil {
			return nil, err
		}
		if all[i] = poolOf(&object); c.namespace == "" {
			all[i].Namespace = object.Namespace
		}
		all[i].Pending, all[i].SuspendApplier = pending(&object), suspendApplier(&list.Items[i])
		if b := object.Spec.Budget; b != nil {
			all[i].Budget = &Budget{Name: b.Name, Namespace: all[i].Namespace}
		}
	}
	c.readBudgets(ctx, all)
	return all, nil
}

func poolOf(object *v1alpha1.WorkerPool) Pool {
	s := &object.Status
	p := Pool{
		Name: object.Name, Producer: object.Spec.ProducerRef.Name, Suspended: object.Spec.Suspend, Desired: int(s.DesiredReplicas),
		Ready: int(s.ReadyReplicas), Starting: int(s.StartingReplicas), Stopping: int(s.RetiringReplicas + s.TerminatingReplicas), Failed: int(s.FailedReplicas),
	}
	p.Busy, p.Idle = int(ptr.Deref(s.BusyReplicas, 0)), int(ptr.Deref(s.IdleReplicas, 0))
	if d := s.LastDecision; d != nil {
		p.LimitedBy, p.Decision, p.IdleTimeoutSeconds = d.LimitedBy, d.Message, int(d.IdleTimeoutSeconds)
	}
	if s.ObservedGeneration < object.Generation {
		p.Problems = append(p.Problems, "The operator has not seen the latest spec yet.")
	}
	for _, condition := range s.Conditions {
		bad := condition.Type == v1alpha1.ConditionReady && condition.Status != metav1.ConditionTrue ||
			(condition.Type == v1alpha1.ConditionDegraded || condition.Type == v1alpha1.ConditionReplicaFailure) && condition.Status == metav1.ConditionTrue
		if bad && condition.Message != "" && !slices.Contains(p.Problems, condition.Message) {
			p.Problems = append(p.Problems, condition.Message)
		}
	}
	return p
}

// pending says why the value of spec.suspend is not in effect, or returns "".
func pending(pool *v1alpha1.WorkerPool) string {
	s := &pool.Status
	switch ready := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); {
	case s.ObservedGeneration < pool.Generation:
		return unseenSpec + "; check that it runs"
	case ready != nil && ready.Reason == v1alpha1.ReasonInvalidSpec:
		return "the operator changes nothing until the spec is valid: " + ready.Message
	case pool.Spec.Suspend && s.ReadyReplicas > s.RetiringReplicas:
		return display.Counted(int(s.ReadyReplicas-s.RetiringReplicas), "worker") + " can still get jobs; check that the operator reaches the producer"
	}
	return ""
}

// Suspend removes the field to resume a pool, so that a manifest without it is in sync again.
func (c *cluster) Suspend(ctx context.Context, pool string, suspend bool) error {
	patch := `{"spec":{"suspend":null}}`
	if suspend {
		patch = `{"spec":{"suspend":true}}`
	}
	return patchUnowned(ctx, c.pools, pool, []byte(patch))
}

// PauseLane replaces the whole list, so it begins again if another writer has changed the Producer since it was read.
func (c *cluster) PauseLane(ctx context.Context, producer, lane string, pause bool) (change LaneChange, err error) {
	err = retry.RetryOnConflict(wait.Backoff{Steps: 12, Duration: 10 * time.Millisecond, Factor: 1.5, Jitter: 1}, func() error {
		object, err := c.producers.Get(ctx, producer, metav1.GetOptions{})
		if err != nil {
			return c.failed(err)
		}
		var p v1alpha1.Producer
		if _, err := untyped.Decode(object.Object, &p); err != nil {
			return err
		}
		if change.Changed, err = manifest.PauseLane(&p, lane, pause); !change.Changed {
			return err
		}
		change.Applier = laneApplier(object, lane, pause)
		list, _ := json.Marshal(p.Spec.PausedLanes) // strings cannot fail
		patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q},"spec":{"pausedLanes":%s}}`, object.GetResourceVersion(), list)
		return patchUnowned(ctx, c.producers, producer, patch)
	})
	return change, err
}
