//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	promapi "github.com/prometheus/client_golang/api"
	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/dashboard"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

// scrapeConfig reaches the operator and a producer through the API server's proxy. The labels are those that the
// chart's monitors give.
const scrapeConfig = `
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [%[1]q]
scrape_configs:
  - job_name: workpull
    scheme: https
    honor_labels: true
    tls_config: {ca_file: ca, cert_file: cert, key_file: key}
    static_configs:
      - targets: [%[2]q]
        labels:
          namespace: %[3]s
          __metrics_path__: /api/v1/namespaces/%[3]s/services/workpull-operator-metrics:metrics/proxy/metrics
      - targets: [%[2]q]
        labels:
          namespace: %[4]s
          producer: jobs
          __metrics_path__: /api/v1/namespaces/%[4]s/pods/%[5]s:%[6]d/proxy/metrics
`

// prometheus starts a Prometheus with the chart's alerts, for the operator and Producer jobs.
func (w *world) prometheus() promv1.API {
	w.Helper()
	dir := w.TempDir()
	config := fmt.Appendf(nil, scrapeConfig, filepath.Join(env.root, "charts/workpull/files/alerts.yaml"),
		strings.TrimPrefix(env.config.Host, "https://"), operatorNamespace, w.ns, w.producerPod("jobs").Name, podenv.DefaultHealthPort)
	for name, content := range map[string][]byte{"config": config, "ca": env.config.CAData, "cert": env.config.CertData, "key": env.config.KeyData} {
		w.must(os.WriteFile(filepath.Join(dir, name), content, 0o600), "configure Prometheus")
	}
	address := fmt.Sprint("127.0.0.1:", testport.Free(w, 1)[0])
	server := exec.CommandContext(w.Context(), os.Getenv("PROMETHEUS"),
		"--config.file=config", "--storage.tsdb.path=data", "--web.listen-address="+address, "--log.level=warn")
	server.Dir, server.Stderr = dir, w.Output()
	testchild.EndWithParent(server)
	w.must(server.Start(), "start $PROMETHEUS")
	w.Cleanup(func() { _ = server.Wait() }) // the end of the test has killed it
	client, err := promapi.NewClient(promapi.Config{Address: "http://" + address})
	w.must(err, "make a client of Prometheus")
	return promv1.NewAPI(client)
}

// Every query of the dashboard has a result, a source has its metrics, and a pool with too many jobs raises its alert.
func TestDashboardAndAlertsHaveData(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "monitored")
	w.create(&v1alpha1.WorkerBudget{
		ObjectMeta: metav1.ObjectMeta{Name: "pods", Namespace: w.ns}, Spec: v1alpha1.WorkerBudgetSpec{Limit: resource.MustParse("4")},
	})
	pool := w.pool("workers", "jobs", 0, autoscaled(2, 60))
	pool.Spec.Budget = &v1alpha1.BudgetReference{Name: "pods"}
	w.outbox()
	w.insert("row")
	w.create(w.producer("jobs", onVolume(w.volume()), withSource("orders", ""), periodic(every(24*time.Hour, "digest"))), pool)
	w.awaitProducer("jobs")
	in := w.intake("jobs")
	prometheus := w.prometheus()
	in.submitMany("long", 10, work{Hold: "long"})
	board, err := os.ReadFile(filepath.Join(env.root, "charts/workpull/files/dashboard.json"))
	w.must(err, "read the dashboard")
	source := fmt.Sprintf(`namespace=%q, producer="jobs", source="orders"`, w.ns)
	for _, query := range append(dashboard.Queries(t, board, w.ns, "jobs"), `ALERTS{alertname="WorkpullPoolAtMaximum"}`,
		`workpull_source_state{state="Working", `+source+`} == 1`, `workpull_source_messages_relayed_total{`+source+`} == 1`,
		`workpull_source_messages_waiting{`+source+`} == 0`, `workpull_source_messages_set_aside{`+source+`} == 0`,
	) {
		w.eventually("a result of "+query, func() error {
			result, _, err := prometheus.Query(w.ctx, query, time.Now())
			if err == nil && result.String() == "" {
				err = errors.New("it is empty")
			}
			return err
		})
	}
}
