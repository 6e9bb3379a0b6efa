//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
	outside "github.com/workpull/operator/internal/testing/programs"
)

// curl sends a request from inside a server's pod, and returns the body of a successful answer. It waits for a server that is starting.
func (w *world) curl(pod string, args ...string) string {
	w.Helper()
	return w.kubectl(append([]string{"exec", pod, "-c", "server", "--", "curl", "-sS", "--fail-with-body",
		"--retry-connrefused", "--retry", "120", "--retry-delay", "1"}, args...)...)
}

// rabbitMQ names the broker's pod, its Service, and the Secret with the relay's URL.
const rabbitMQ = "rabbitmq"

// runRabbitMQ opens only AMQP to the cluster. One scheduler without busy waiting saves CPU time.
const runRabbitMQ = `cd /data
echo 'management.tcp.ip = 127.0.0.1' > rabbitmq.conf
echo '[rabbitmq_management].' > plugins
export HOME=/data LANG=C.UTF-8 ERL_EPMD_ADDRESS=127.0.0.1 RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_SCHEDULER_BIND_TYPE=u \
  ERL_AFLAGS='+S 1:1 +SDcpu 1:1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel inet_dist_use_interface {127,0,0,1}' \
  RABBITMQ_CONFIG_FILE=/data/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=/data/plugins RABBITMQ_MNESIA_BASE=/data/db \
  RABBITMQ_LOG_BASE=/data RABBITMQ_LOGS=-
exec `

// startRabbitMQ starts a broker with the user relay. The function calls its management API.
func (w *world) startRabbitMQ(program string) (manage func(method, path, body string) string) {
	w.Helper()
	installation := filepath.Join(program, "../../../..")
	pod := w.serverPod(rabbitMQ, runRabbitMQ+program, filepath.Join(installation, "lib/erlang/bin"), installation)
	pod.Spec.TerminationGracePeriodSeconds = new(int64(0))
	pod.Spec.Containers[0].ReadinessProbe = &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{
		TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(5672)},
	}}
	w.startServerPod(pod, 5672)
	manage = func(method, path, body string) string {
		w.Helper()
		return w.curl(rabbitMQ, "-u", "guest:guest", "-X", method, "-H", "Content-Type: application/json", "-d", body, "http://127.0.0.1:15672/api/"+path)
	}
	manage("PUT", "users/relay", `{"password": "`+relayPassword+`", "tags": ""}`)
	manage("PUT", "permissions/%2F/relay", `{"configure": ".*", "write": ".*", "read": ".*"}`)
	return manage
}

// The source is added with a wrong password, and before its queue exists. The kubelet would expand the queue's name.
func TestRabbitMQFeedsAClosedProducer(t *testing.T) {
	program := outside.Path(t, outside.RabbitMQ4)
	shareOperator(t)
	const queue = "mails-$(WORKPULL_RELAY_HEALTH_ADDRESS)"
	w := newWorld(t, "rabbitmq")
	writePassword := func(password string) {
		w.writeSecret(rabbitMQ, map[string]string{"url": "amqp://relay:" + password + "@" + rabbitMQ})
	}
	writePassword(relayPassword + "-2")
	w.create(w.pool("workers", "jobs", 1), w.producer("jobs", onVolume(w.volume()), w.locked(), func(p *v1alpha1.Producer) {
		p.Spec.Sources = &[]v1alpha1.Source{{Name: "mails", RabbitMQ: &v1alpha1.RabbitMQSource{
			URLSecretKeyRef: v1alpha1.SecretKeyRef{Name: rabbitMQ, Key: "url"}, Queue: queue,
		}}}
	}))
	manage := w.startRabbitMQ(program)
	w.awaitSource("mails", v1alpha1.SourceFailing, "password")
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonSourceFailing, "")
	relay := w.relayPod("mails")
	writePassword(relayPassword)
	w.awaitSourceWithNewSecret("mails", v1alpha1.SourceFailing, queue)

	manage("PUT", "queues/%2F/"+queue, `{"durable": true, "arguments": {"x-queue-type": "quorum"}}`)
	publish := func(id, priority string) {
		require.JSONEq(t, `{"routed": true}`, manage("POST", "exchanges/%2F/amq.default/publish", fmt.Sprintf(`{"routing_key": %q,
			"payload": "{}", "payload_encoding": "string", "properties": {"message_id": %q, "headers": {"Workpull-Priority": %q}}}`, queue, id, priority)))
	}
	publish("first", "high")
	publish("bad", "urgent")
	publish("first", "high")
	publish("last", "high")
	w.awaitOneSetAside("mails", "first", "last")
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")
	aside := manage("POST", "queues/%2F/"+queue+".set-aside/get", `{"count": 2, "ackmode": "ack_requeue_true", "encoding": "auto"}`)
	require.Contains(t, aside, `"message_id":"bad"`)
	require.Regexp(t, `"Workpull-Reason":".*wanted high`, aside)
	require.Regexp(t, `mails +Working +0 +1\b`, w.plugin().run("explain", "jobs"))

	w.ranOnce("first", "last")
	w.wantSameProcess(relay)
	require.NotContains(t, w.kubectl("logs", relay.Name)+w.kubectl("get", "events", "-o", "yaml"), relayPassword)
}

// motoURL is where the relay finds its sidecar moto, an imitation of SQS.
const motoURL = "http://127.0.0.1:5000"

// withMoto adds the source uploads. Its relay has no credentials but those in the Secret aws.
func (w *world) withMoto(program string) func(*v1alpha1.Producer) {
	pod := w.serverPod("", "exec moto_server --host 127.0.0.1 --port 5000", filepath.Dir(program), filepath.Join(program, "../..")).Spec
	pod.TerminationGracePeriodSeconds = new(int64(0))
	pod.Containers = append(pod.Containers, corev1.Container{
		Name:    v1alpha1.RelayContainer,
		Env:     []corev1.EnvVar{{Name: "AWS_REGION", Value: "us-east-1"}, {Name: "AWS_EC2_METADATA_DISABLED", Value: "true"}},
		EnvFrom: []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "aws"}}}},
	})
	return func(p *v1alpha1.Producer) {
		p.Spec.Sources = &[]v1alpha1.Source{{
			Name: "uploads", SQS: &v1alpha1.SQSSource{QueueURL: motoURL + "/123456789012/uploads"}, Template: &corev1.PodTemplateSpec{Spec: pod},
		}}
	}
}

// callSQS performs an action of SQS's JSON protocol at the moto in a pod. Moto reads the service and the region from the signature.
func (w *world) callSQS(pod, action, input string) string {
	w.Helper()
	return w.curl(pod, motoURL, "-d", input, "-H", "Content-Type: application/x-amz-json-1.0", "-H", "X-Amz-Target: AmazonSQS."+action,
		"-H", "Authorization: AWS4-HMAC-SHA256 Credential=testing/20200101/us-east-1/sqs/aws4_request, SignedHeaders=host, Signature=0")
}

// The source is added before its Secret and its queue exist. Later the server refuses its key for a while.
func TestSQSFeedsAClosedProducer(t *testing.T) {
	program := outside.Path(t, outside.Moto)
	shareOperator(t)
	w := newWorld(t, "sqs")
	w.create(w.pool("workers", "jobs", 1), w.producer("jobs", onVolume(w.volume()), w.locked(), w.withMoto(program)))
	w.awaitSource("uploads", v1alpha1.SourceFailing, `secret "aws" not found`)
	w.writeSecret("aws", map[string]string{"AWS_ACCESS_KEY_ID": "testing", "AWS_SECRET_ACCESS_KEY": relayPassword})
	w.awaitSource("uploads", v1alpha1.SourceFailing, "check the URL's account and name")
	relay := w.relayPod("uploads")

	w.callSQS(relay.Name, "CreateQueue", `{"QueueName": "dead"}`)
	w.callSQS(relay.Name, "CreateQueue", fmt.Sprintf(`{"QueueName": "uploads", "Attributes": {"RedrivePolicy": %q}}`,
		`{"deadLetterTargetArn": "arn:aws:sqs:us-east-1:123456789012:dead", "maxReceiveCount": 100}`))
	send := func(priority string) string {
		var sent struct{ MessageID string }
		require.NoError(t, json.Unmarshal([]byte(w.callSQS(relay.Name, "SendMessage", fmt.Sprintf(`{"QueueUrl": %q, "MessageBody": "{}",
			"MessageAttributes": {"Workpull-Priority": {"DataType": "String", "StringValue": %q}}}`, motoURL+"/123456789012/uploads", priority))), &sent))
		return sent.MessageID
	}
	first := send("high")
	send("urgent")
	w.awaitOneSetAside("uploads", first)
	require.Regexp(t, `"Workpull-Reason": *\{[^}]*wanted high`,
		w.callSQS(relay.Name, "ReceiveMessage", `{"QueueUrl": "`+motoURL+`/123456789012/dead", "MessageAttributeNames": ["All"], "VisibilityTimeout": 0}`))

	// Moto checks keys after this number of calls, and knows none. Unlike SQS, it refuses them in XML, so the relay can report only the status.
	checkKeysAfter := func(calls string) {
		w.curl(relay.Name, motoURL+"/moto-api/reset-auth", "-H", "Content-Type: text/plain", "-d", calls)
	}
	checkKeysAfter("0")
	w.awaitSource("uploads", v1alpha1.SourceFailing, "HTTP status 403")
	checkKeysAfter("inf")
	last := send("high")
	w.awaitOneSetAside("uploads", first, last)
	w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonReady, "")

	w.ranOnce(first, last)
	w.wantSameProcess(relay)
	require.NotContains(t, w.kubectl("logs", relay.Name, "-c", v1alpha1.RelayContainer)+w.kubectl("get", "events", "-o", "yaml"), relayPassword)
}
