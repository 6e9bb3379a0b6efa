package charts_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/dashboard"
	"github.com/workpull/operator/internal/testing/programs"
)

const monitored = `
metrics:
  serviceMonitor: {enabled: true, interval: 15s, labels: {release: stack}}
  podMonitor: {enabled: true, labels: {release: stack}}
  prometheusRule: {enabled: true, labels: {release: stack}}
  dashboard: {enabled: true, namespace: grafana, labels: {release: stack, cost: 20261225}}
`

func selects(t *testing.T, selector metav1.LabelSelector, set labels.Set) bool {
	t.Helper()
	s, err := metav1.LabelSelectorAsSelector(&selector)
	require.NoError(t, err)
	return s.Matches(set)
}

func alertsOf(t *testing.T, values string) monitoringv1.RuleGroup {
	t.Helper()
	return named[*monitoringv1.PrometheusRule](t, mustTemplate(t, operatorChart, values), "workpull-operator").Spec.Groups[0]
}

// ruleFile writes a group as a rule file of Prometheus.
func ruleFile(t *testing.T, group monitoringv1.RuleGroup) string {
	t.Helper()
	return yamlFile(t, monitoringv1.PrometheusRuleSpec{Groups: []monitoringv1.RuleGroup{group}})
}

func yamlFile(t *testing.T, content any) string {
	t.Helper()
	text, err := yaml.Marshal(content)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "file.yaml")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file
}

func promtool(t *testing.T, args ...string) {
	t.Helper()
	_, err := output(t, programs.Path(t, programs.Promtool), args...)
	require.NoError(t, err)
}

func TestMonitoringIsOptional(t *testing.T) {
	plain, full := mustTemplate(t, operatorChart, ""), mustTemplate(t, operatorChart, monitored)
	labelled := 0
	for _, object := range full {
		if object.GetLabels()["release"] == "stack" {
			labelled++
		}
	}
	require.Equal(t, 4, labelled)
	require.Len(t, plain, len(full)-labelled)
	// An upgrade with --reuse-values has none of the newer values.
	require.Equal(t, plain, mustTemplate(t, operatorChart, "metrics: {serviceMonitor: null, podMonitor: null, prometheusRule: null, dashboard: null}"))
}

func TestServiceMonitorFindsTheOperator(t *testing.T) {
	found := mustTemplate(t, operatorChart, monitored)
	monitor := named[*monitoringv1.ServiceMonitor](t, found, "workpull-operator").Spec
	service := named[*corev1.Service](t, found, "workpull-operator-metrics")
	require.True(t, selects(t, monitor.Selector, service.Labels))
	require.Equal(t, []monitoringv1.Endpoint{{Port: service.Spec.Ports[0].Name, HonorLabels: true, Interval: "15s"}}, monitor.Endpoints)
}

func TestPodMonitorFindsProducersAndOnRequestWorkers(t *testing.T) {
	producer, worker := children.ProducerLabels("jobs"), children.PoolLabels("mailers", "jobs")
	monitor := named[*monitoringv1.PodMonitor](t, mustTemplate(t, operatorChart, monitored), "workpull-operator").Spec
	require.True(t, monitor.NamespaceSelector.Any)
	require.Equal(t, podenv.HealthPortName, *monitor.PodMetricsEndpoints[0].Port)
	require.True(t, selects(t, monitor.Selector, producer))
	require.False(t, selects(t, monitor.Selector, worker))

	found := mustTemplate(t, operatorChart, "{watchNamespaces: [a, '123'], metrics: {podMonitor: {enabled: true, workers: true}}}")
	monitor = named[*monitoringv1.PodMonitor](t, found, "workpull-operator").Spec
	require.Equal(t, monitoringv1.NamespaceSelector{MatchNames: []string{"a", "123"}}, monitor.NamespaceSelector)
	require.True(t, selects(t, monitor.Selector, producer))
	require.True(t, selects(t, monitor.Selector, worker))
	require.False(t, selects(t, monitor.Selector, labels.Set{"app.kubernetes.io/component": "worker"}))
}

func TestWrongMonitoringValuesAreRefused(t *testing.T) {
	for values, want := range map[string]string{
		"metrics: {enabled: false, serviceMonitor: {enabled: true}}":       "needs metrics.enabled",
		"metrics: {enabled: false, prometheusRule: {enabled: true}}":       "needs metrics.enabled",
		"metrics: {podMonitor: {enabled: true, interval: 30}}":             "interval",
		"metrics: {prometheusRule: {enabled: true, disabled: [DeadJobs]}}": `no alert "DeadJobs"; want one of WorkpullOperatorDown`,
	} {
		_, err := helmTemplate(t, operatorChart, values)
		require.ErrorContains(t, err, want)
	}
}

func TestAlertCanBeDisabled(t *testing.T) {
	want := slices.DeleteFunc(alertsOf(t, monitored).Rules, func(r monitoringv1.Rule) bool { return r.Alert == "WorkpullDeadJobs" })
	require.Equal(t, want, alertsOf(t, "metrics: {prometheusRule: {enabled: true, disabled: [WorkpullDeadJobs]}}").Rules)
	// Helm reads --set disabled={} as one empty name.
	require.Equal(t, alertsOf(t, monitored), alertsOf(t, `metrics: {prometheusRule: {enabled: true, disabled: [""]}}`))
}

// The queries of the dashboard and the alerts are valid, and use only metrics of the manual. An end-to-end test runs
// the dashboard's queries on real series.
func TestQueriesAreValid(t *testing.T) {
	board := named[*corev1.ConfigMap](t, mustTemplate(t, operatorChart, monitored), "workpull-operator-dashboard")
	require.Equal(t, "grafana", board.Namespace)
	require.Equal(t, "20261225", board.Labels["cost"])
	require.Equal(t, "1", board.Labels["grafana_dashboard"])
	group := alertsOf(t, monitored)
	for _, query := range dashboard.Queries(t, []byte(board.Data["workpull.json"]), "mail", "jobs") {
		group.Rules = append(group.Rules, monitoringv1.Rule{Record: "panel", Expr: intstr.FromString(query)})
	}
	promtool(t, "check", "rules", "--lint=none", ruleFile(t, group))

	alerts, err := os.ReadFile("../docs/operate/monitoring.md")
	require.NoError(t, err)
	metrics, err := os.ReadFile("../docs/reference/metrics.md")
	require.NoError(t, err)
	manual := string(alerts) + string(metrics)
	names := regexp.MustCompile(`([wW]orkpull\w+?)(_sum|_count)?\b`)
	for _, rule := range group.Rules {
		for _, name := range names.FindAllStringSubmatch(rule.Alert+" "+rule.Expr.String(), -1) {
			require.True(t, strings.Contains(manual, "`"+name[1]+"`"), "the manual lacks %s", name[1])
		}
	}
}
