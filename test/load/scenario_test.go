//go:build e2e

package load

import (
	"context"
	"fmt"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/control"
)

const (
	// nodeStart is the time from Karpenter's request to the node. It is well above the minute after which the operator acts
	// on a pending pod.
	nodeStart = 2 * time.Minute
	// patience bounds a wait. That may include two node starts, and on a busy machine minutes for Karpenter and the scheduler.
	patience = 15 * time.Minute

	nodePoolLabel = "karpenter.sh/nodepool"
	// A node has room for four workers of this size, in thousandths of a processor.
	workerSize = 900
)

// scenario is a namespace and a NodePool of one name, with the Producer and the pool "jobs". It plays the programs in their
// pods, but only while it waits in pass, within or until.
type scenario struct {
	cluster
	*backlog
	cached client.Reader
	name   string
	port   int // of the control service

	began, stepped time.Time
	active         types.UID       // the producer's pod that has the Lease
	served         map[string]bool // by IP address
	producers      []*corev1.Pod
	pods           []*corev1.Pod // of the workers
	created        map[types.UID]bool
	claims         int                  // the NodeClaims that exist
	requested      map[string]time.Time // by NodeClaim
	arrived        map[string]time.Time // by NodeClaim
	claimOf        map[string]string    // by node
	nodeTime       time.Duration
	state          string // as last logged
}

// newScenario creates the NodePool that the page of the measurements shows.
func newScenario(t *testing.T, c *cluster, cached client.Reader, name string) *scenario {
	t.Helper()
	s := &scenario{
		cluster: *c, backlog: newBacklog(), cached: cached, name: name, port: testport.Free(t, 1)[0], began: time.Now(), stepped: time.Now(),
		served: map[string]bool{}, created: map[types.UID]bool{},
		requested: map[string]time.Time{}, arrived: map[string]time.Time{}, claimOf: map[string]string{},
	}
	s.TB = t
	manual, err := os.ReadFile("../../docs/benchmarks.md")
	require.NoError(t, err)
	nodePool := regexp.MustCompile("(?s)apiVersion: karpenter.sh/v1\n[^`]*").Find(manual)
	s.apply("{apiVersion: v1, kind: Namespace, metadata: {name: %s}}", name)
	s.delayNodes(nodeStart)
	s.apply("%s", strings.ReplaceAll(string(nodePool), "name: workers", "name: "+name))
	return s
}

func (s *scenario) apply(format string, args ...any) {
	s.Helper()
	object := &unstructured.Unstructured{}
	require.NoError(s, yaml.Unmarshal(fmt.Appendf(nil, format, args...), object))
	require.NoError(s, s.api.Apply(s.Context(), client.ApplyConfigurationFromUnstructured(object), client.FieldOwner("test")))
}

func (s *scenario) patch(apiVersion, kind, name, format string, args ...any) {
	s.Helper()
	object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": apiVersion, "kind": kind}}
	object.SetNamespace(s.name) // the client ignores it for a kind without namespaces
	object.SetName(name)
	require.NoError(s, s.api.Patch(s.Context(), object, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))))
}

func (s *scenario) delayNodes(delay time.Duration) {
	s.apply("{apiVersion: karpenter.kwok.sh/v1alpha1, kind: KWOKNodeClass, metadata: {name: %s}, spec: {nodeRegistrationDelay: %s}}", s.name, delay)
}

// install creates a Producer with a standby, and a pool whose spec has further fields. The producer's pods run in the
// NodePool and are each as large as so many workers. With 0, they run on the fixed node.
func (s *scenario) install(producerSize int, poolFields string) {
	s.Helper()
	place := nodePoolLabel + ": " + s.name
	if producerSize == 0 {
		place = corev1.LabelHostname + ": " + fixedNode
	}
	s.apply(`{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {namespace: %s, name: jobs}, spec: {
		replicas: 2, queue: {postgres: {urlSecretKeyRef: {name: database, key: url}}}, security: {transport: Plain},
		template: {spec: {nodeSelector: {%s}, containers: [
			{name: producer, env: [{name: %s, value: "%d"}], resources: {requests: {cpu: %dm}}}]}}}}`,
		s.name, place, podenv.ControlPort, s.port, producerSize*workerSize)
	s.until("the producer's pods run", func() bool { return len(s.producers) == 2 && len(serving(s.producers)) == 2 })
	s.apply(`{apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, metadata: {namespace: %s, name: jobs}, spec: {
		producerRef: {name: jobs}, %s,
		template: {spec: {nodeSelector: {%s: %s}, containers: [{name: worker, image: worker, resources: {requests: {cpu: %dm}}}]}}}}`,
		s.name, poolFields, nodePoolLabel, s.name, workerSize)
}

// within plays until a condition holds, and reports whether it did before a time had passed.
func (s *scenario) within(limit time.Duration, condition func() bool) bool {
	s.Helper()
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(250 * time.Millisecond) {
		if s.step(); condition() {
			return true
		}
	}
	return false
}

func (s *scenario) until(what string, condition func() bool) {
	s.Helper()
	require.True(s, s.within(patience, condition), "%s: not within %s", what, patience)
}

// pass lets the time go by that a scenario prescribes, such as that of a job.
func (s *scenario) pass(d time.Duration) { s.within(d, func() bool { return false }) }

func (s *scenario) step() {
	s.producers, s.pods = s.list(children.ProducerSelector("jobs")), s.list(map[string]string{v1alpha1.LabelPool: "jobs"})
	for _, pod := range s.pods {
		s.created[pod.UID] = true
	}
	s.elect()
	s.countNodes()
	s.dispatch(serving(s.pods))
	state := fmt.Sprintf("nodes %d (%d requested, %d arrived), producers %d/%d, workers %d/%d (%d created), jobs %d running, %d waiting",
		s.claims, len(s.requested), len(s.arrived), len(serving(s.producers)), len(s.producers), len(serving(s.pods)), len(s.pods), len(s.created),
		len(s.running()), len(s.waiting()))
	if state != s.state {
		s.state = state
		s.Logf("%3.0f s: %s", time.Since(s.began).Seconds(), state)
	}
}

func (s *scenario) list(labels client.MatchingLabels) (pods []*corev1.Pod) {
	var list corev1.PodList
	require.NoError(s, s.cached.List(s.Context(), &list, client.InNamespace(s.name), labels))
	for i := range list.Items {
		pods = append(pods, &list.Items[i])
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	return pods
}

func serving(pods []*corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(pod *corev1.Pod) bool {
		return pod.Status.Phase != corev1.PodRunning || pod.DeletionTimestamp != nil
	})
}

// elect gives the Lease to another pod when its holder has gone, and serves the control service at that pod's address.
func (s *scenario) elect() {
	pods := serving(s.producers)
	if len(pods) == 0 || slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return pod.UID == s.active }) {
		return
	}
	pod := pods[0]
	s.active = pod.UID
	s.Restart()
	// kwok gives an address out again, and then its server is still there.
	if !s.served[pod.Status.PodIP] {
		listener, err := net.Listen("tcp", fmt.Sprint(pod.Status.PodIP, ":", s.port))
		require.NoError(s, err)
		s.served[pod.Status.PodIP] = true
		go func(ctx context.Context) { _ = control.Serve(ctx, listener, s.backlog) }(s.Context()) // it ends with the test
	}
	s.patch("coordination.k8s.io/v1", "Lease", children.ProducerName("jobs"), `{"spec":{"holderIdentity":%q}}`, podenv.Identity(pod.Name, string(pod.UID)))
}

func (s *scenario) nodeClaims() []unstructured.Unstructured {
	list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "karpenter.sh/v1", "kind": "NodeClaimList"}}
	require.NoError(s, s.cached.List(s.Context(), list, client.MatchingLabels{nodePoolLabel: s.name}))
	return list.Items
}

// countNodes counts a node from Karpenter's request on, because a cloud bills for its start too.
func (s *scenario) countNodes() {
	now, claims := time.Now(), s.nodeClaims()
	s.nodeTime += time.Duration(s.claims) * now.Sub(s.stepped)
	s.claims, s.stepped = len(claims), now
	for _, claim := range claims {
		name := claim.GetName()
		if s.requested[name].IsZero() {
			s.requested[name] = now
		}
		if node, _, _ := unstructured.NestedString(claim.Object, "status", "nodeName"); node != "" && s.arrived[name].IsZero() {
			s.arrived[name], s.claimOf[node] = now, name
		}
	}
}

// secondStarts counts the jobs that waited for two node starts in a row: a node arrived during their wait, and their own
// node was requested only after that.
func (s *scenario) secondStarts() (jobs int) {
	for _, j := range s.jobs {
		for _, arrival := range s.arrived {
			if j.worker != nil && j.submitted.Before(arrival) && arrival.Before(s.requested[s.claimOf[j.worker.Spec.NodeName]]) {
				jobs++
				break
			}
		}
	}
	return jobs
}

func (s *scenario) interrupted() (jobs int) {
	for _, j := range s.jobs {
		jobs += j.interruptions
	}
	return jobs
}

// figures returns a row of the table, with tabs between its cells.
func (s *scenario) figures() string {
	waits := []time.Duration{0}
	var sum time.Duration
	for _, j := range s.jobs {
		if j.began.IsZero() {
			j.waited = time.Since(j.submitted)
		}
		waits, sum = append(waits, j.waited), sum+j.waited
	}
	return fmt.Sprintf("%s\t%d\t%.0f\t%.0f\t%.0f\t%d\t%d\t%d\t%t", s.name, len(s.requested), s.nodeTime.Seconds(),
		sum.Seconds()/float64(max(len(s.jobs), 1)), slices.Max(waits).Seconds(), s.secondStarts(), s.interrupted(), len(s.created), !s.Failed())
}

const figuresHeading = "scenario\tnodes\tnode-seconds\tmean wait\tlongest wait\tsecond starts\tinterrupted\tworker pods\tpassed"
