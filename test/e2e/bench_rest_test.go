//go:build e2e

package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// usage is what the kernel has counted for the network and the first process of pods.
type usage struct{ datagrams, connections, segments, cpuTicks, ownKiB float64 }

// What 1,000 slots and their producer do for a minute. Half of the slots run a long job, and half are idle.
// Pods send UDP only for DNS.
func BenchmarkThousandSlotsAtRest(b *testing.B) {
	const pods, slots, rest = 10, 1000, time.Minute
	needOperator(b)
	w := newWorld(b, "rest")
	requests := w.countRequests("jobs-producer")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", pods, concurrency(slots/pods), drainTimeout(time.Second)))
	for _, id := range in.submitMany("long", slots/2, work{Sleep: "1h"}) {
		w.awaitRun(id, 1)
	}
	in.awaitNoAnnouncements()

	var workers []*corev1.Pod
	for _, pod := range w.workers("workers") {
		workers = append(workers, &pod)
	}
	producer := w.producerPod("jobs")
	begun, asked, p0, w0 := time.Now(), requests(), w.usage(producer), w.usage(workers...)
	<-time.After(rest)
	seconds, p1, w1 := time.Since(begun).Seconds(), w.usage(producer), w.usage(workers...)
	b.ReportMetric(requests()-asked, "api-requests")
	b.ReportMetric(p1.datagrams-p0.datagrams+w1.datagrams-w0.datagrams, "dns-queries")
	b.ReportMetric(p1.connections-p0.connections+w1.connections-w0.connections, "connections")
	b.ReportMetric((p1.segments-p0.segments)/seconds, "producer-segments/s")
	b.ReportMetric(10*(p1.cpuTicks-p0.cpuTicks)/seconds, "producer-millicores")
	b.ReportMetric(10*(w1.cpuTicks-w0.cpuTicks)/seconds, "workers-millicores")
}

// usage adds up the counts of pods with one container.
func (w *world) usage(pods ...*corev1.Pod) (u usage) {
	w.Helper()
	for _, pod := range pods {
		id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
		script := `pid=$(ctr --namespace k8s.io tasks list | awk -v id="$0" '$1 == id {print $2}'); cat /proc/$pid/stat /proc/$pid/net/snmp /proc/$pid/status`
		out, err := env.onNode(w.ctx, pod.Spec.NodeName, "sh", "-c", script, id)
		w.must(err, "read the counters of pod "+pod.Name)
		lines := strings.Split(out, "\n")
		number := func(line, column int) float64 {
			n, err := strconv.ParseFloat(strings.Fields(lines[line])[column], 64)
			w.must(err, "read a counter of pod "+pod.Name)
			return n
		}
		snmp := func(protocol, name string) float64 { // a line of names, then one of values
			line := slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, protocol+": ") })
			return number(line+1, slices.Index(strings.Fields(lines[line]), name))
		}
		u.datagrams += snmp("Udp", "OutDatagrams")
		u.connections += snmp("Tcp", "ActiveOpens")
		u.segments += snmp("Tcp", "OutSegs")
		u.ownKiB += number(slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "RssAnon:") }), 1)
		u.cpuTicks += number(0, 13) + number(0, 14) // of 10 ms, in the program and in the kernel
	}
	return u
}

// countRequests gives a ServiceAccount a FlowSchema of its own, by which the API server counts its requests.
// The name * stands for all accounts of the namespace.
func (w *world) countRequests(account string) (count func() float64) {
	w.Helper()
	all := []string{"*"}
	schema := &flowcontrolv1.FlowSchema{
		ObjectMeta: metav1.ObjectMeta{Name: w.ns},
		Spec: flowcontrolv1.FlowSchemaSpec{
			MatchingPrecedence:         100,
			PriorityLevelConfiguration: flowcontrolv1.PriorityLevelConfigurationReference{Name: "workload-low"},
			Rules: []flowcontrolv1.PolicyRulesWithSubjects{{
				Subjects: []flowcontrolv1.Subject{{
					Kind: flowcontrolv1.SubjectKindServiceAccount, ServiceAccount: &flowcontrolv1.ServiceAccountSubject{Namespace: w.ns, Name: account},
				}},
				ResourceRules: []flowcontrolv1.ResourcePolicyRule{{Verbs: all, APIGroups: all, Resources: all, Namespaces: all, ClusterScope: true}},
			}},
		},
	}
	w.create(schema)
	w.Cleanup(func() { _ = env.api.Delete(w.ctx, schema) })
	line := regexp.MustCompile(fmt.Sprintf(`apiserver_flowcontrol_dispatched_requests_total\{flow_schema=%q.*\} (\S+)`, w.ns))
	return func() float64 {
		found := line.FindStringSubmatch(w.kubectl("get", "--raw", "/metrics"))
		if found == nil {
			w.Fatalf("the API server has counted no request of %s", account)
		}
		n, err := strconv.ParseFloat(found[1], 64)
		w.must(err, "read the count of requests")
		return n
	}
}
