package manifest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnUnknownFieldGetsTheNameThatWasMeant(t *testing.T) {
	queue := func(text string) string { return strings.Replace(producer, `{"memory": {}}`, text, 1) }
	for text, want := range map[string]string{
		withPool("replica: 1", ""):                        `unknown field "spec.replica": did you mean spec.replicas?`,
		withPool("Replicas: 1", ""):                       "mean spec.replicas?",
		withPool("repilcas: 1", ""):                       "mean spec.replicas?",
		withPool("producer: jobs", ""):                    "mean spec.producerRef?",
		withPool("minReplicas: 1", ""):                    "mean spec.autoscaling.minReplicas?",
		withPool("maxReplicaCount: 1", ""):                "mean spec.autoscaling.maxReplicas?",
		withPool("autoscaling: {max_replicas: 1}", ""):    "mean spec.autoscaling.maxReplicas?",
		withPool("autoscaling: {idleTimeout: 1m}", ""):    "mean spec.autoscaling.idleTimeoutSeconds?",
		withPool("autoscaling: {cooldownPeriod: 60}", ""): "mean spec.autoscaling.idleTimeoutSeconds?",
		withPool("drain: {timeoutSeconds: 1}", ""):        "mean spec.drain.timeout?",
		withPool("handler: {http: {}}", ""):               "mean spec.worker.handler?",
		withPool("", "") + "replicas: 2":                  "mean spec.replicas?",
		withPool("image: mailer", ""):                     "mean spec.template.spec.containers[].image?",
		withPool("", "concurrency: 2"):                    "mean spec.worker.concurrency?",
		withPool("", "limits: {cpu: 1}"):                  "mean spec.template.spec.containers[0].resources.limits?",
		withPool("", "env: {A: b}"):                       "such as env: [{name: MODE, value: fast}]",
		queue(`{"redis": {}}`):                            "want one of embedded, memory, postgres",
		queue(`{"postgresql": {}}`):                       "mean spec.queue.postgres?",
		queue(`{"memory": {"enabled": true}}`):            "write {}, because spec.queue.memory has no fields",
		queue(`{"embedded": {"size": "1Gi"}}`):            "mean spec.queue.embedded.volumeClaimTemplate.spec.resources.requests.storage?",
	} {
		_, err := read(text)
		require.ErrorContains(t, err, want)
	}
}
