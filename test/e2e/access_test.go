//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/testing/testkeys"
)

// postJob prints the answer to a job. Its arguments are the URL, the CA, and a key or the path of a token.
const postJob = `
import ssl, sys, urllib.error, urllib.request
url, ca, credential = sys.argv[1:]
if credential.startswith("/"):
    credential = open(credential).read()
request = urllib.request.Request(url, b"{}", {"Authorization": "Bearer " + credential, "Content-Type": "application/json"})
try:
    answer = urllib.request.urlopen(request, context=ssl.create_default_context(cadata=ca))
except urllib.error.HTTPError as error:
    answer = error
print(answer.status, answer.read().decode())
`

func TestOnlyCallersUseTheIntake(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "access")
	const firstKey, secondKey, token = "first-0123456789abcdefghijklmnopqrstuvwxyz", "second-0123456789abcdefghijklmnopqrstuvwxyz", "/var/run/jobs/token"
	host, submit := "jobs."+w.ns+".svc", []v1alpha1.CallerRole{v1alpha1.CallerSubmit}
	var ca string
	writeSecrets := func(key string) {
		folder := t.TempDir()
		ca = string(testkeys.ServerCertificate(t, folder, host))
		for name, from := range map[string]string{"https": "--from-file=" + folder, "keys": "--from-literal=partner=" + key + "\n"} {
			_, err := runWith(w.ctx, w.kubectl("create", "secret", "generic", name, from, "--dry-run=client", "-o", "yaml"), env.cluster, "kubectl", "-n", w.ns, "apply", "-f", "-")
			w.must(err, "write the Secret "+name)
		}
	}
	writeSecrets(firstKey)
	w.create(w.producer("jobs", func(p *v1alpha1.Producer) {
		p.Spec.Security.NetworkPolicy, p.Spec.Intake.Service.Port = &v1alpha1.NetworkPolicy{}, 443
		p.Spec.Intake.TLS = &v1alpha1.IntakeTLS{SecretName: "https"}
		p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{APIKeysSecretName: "keys", Callers: []v1alpha1.Caller{
			{APIKey: "partner", Roles: submit}, {ServiceAccount: &v1alpha1.ServiceAccountRef{Name: "default"}, Roles: submit},
		}}
	}), w.pool("workers", "jobs", 1))
	w.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonVerified, "authenticates its clients")
	w.create(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "client", Namespace: w.ns}, Spec: corev1.PodSpec{
		Containers: []corev1.Container{{
			Name: "client", Image: env.image("e2e-python"), Command: []string{"python3", "-c", "import signal; signal.pause()"},
			VolumeMounts: []corev1.VolumeMount{{Name: "jobs", MountPath: "/var/run/jobs"}},
		}},
		Volumes: []corev1.Volume{{Name: "jobs", VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
			{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Audience: "workpull.dev/" + w.ns + "/jobs", Path: "token"}},
		}}}}},
	}})
	defer w.kubectl("delete", "pod", "client", "--now")
	pod, endpoint := w.producerPod("jobs"), strings.TrimSpace(w.kubectl("get", "producer/jobs", "-o", "jsonpath={.status.endpoint}"))
	post := func(id, credential, want string) {
		w.eventually("job "+id+" gets "+want, func() error {
			out, err := env.kubectl(w.ctx, "-n", w.ns, "exec", "client", "--", "python3", "-c", postJob, endpoint+"/v1/jobs?id="+id, ca, credential)
			if err == nil && !strings.HasPrefix(out, want) {
				err = fmt.Errorf("got %s", out)
			}
			if err != nil { // a change of a pod makes its kubelet update the files at once
				w.kubectl("annotate", "pod", pod.Name, "--overwrite", "example.com/sync="+time.Now().Format(time.RFC3339Nano))
			}
			return err
		})
	}
	post("token", token, "20")
	post("first", firstKey, "20")
	post("default", "/var/run/secrets/kubernetes.io/serviceaccount/token", `401 {"error":"the token is for another audience"`)
	_, err := w.plugin().try(`{"id":"plugin","json":{}}`, "submit", "jobs", "-f", "-", "--wait")
	w.must(err, "submit with the plug-in")

	writeSecrets(secondKey)
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Intake.Auth.Callers = p.Spec.Intake.Auth.Callers[:1] })
	post("second", secondKey, "20")
	post("first", firstKey, "401")
	post("token", token, "403")
	w.awaitRun("second", 1)
	require.Len(t, w.of("start"), 4)
	require.Zero(t, w.pod(pod.Name).Status.ContainerStatuses[0].RestartCount)
	require.NotRegexp(t, "0123456789abcdef|eyJ", w.kubectl("logs", pod.Name))

	// The operator counts the jobs without credentials.
	w.kubectl("delete", "secret", "https")
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) {
		p.Spec.Delivery.Results = &v1alpha1.Results{Retention: &metav1.Duration{Duration: time.Minute}}
	})
	w.eventually("an event counts the lost jobs, and the status names the Secret", func() error {
		if text := w.kubectl("describe", "producer/jobs"); !strings.Contains(text, "will be lost (currently") || !strings.Contains(text, `"https" not found`) {
			return fmt.Errorf("got %s", text)
		}
		return nil
	})
}
