package site

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// fixedConfig is a kubeconfig whose requests end in a function.
type fixedConfig struct {
	*clientcmd.DirectClientConfig
	config rest.Config
	serve  func(*http.Request) (*http.Response, error)
}

func (f fixedConfig) Namespace() (string, bool, error)                  { return "shop", false, nil }
func (f fixedConfig) RoundTrip(r *http.Request) (*http.Response, error) { return f.serve(r) }

func (f fixedConfig) ClientConfig() (*rest.Config, error) {
	f.config.Host, f.config.WrapTransport = "https://127.0.0.1", func(http.RoundTripper) http.RoundTripper { return f }
	return &f.config, nil
}

func (f fixedConfig) list(t *testing.T) error {
	s, err := OpenCluster(f)
	require.NoError(t, err)
	_, err = s.Producers(t.Context())
	return err
}

func TestTheTimeOfARequestBeginsAfterTheLogin(t *testing.T) {
	const version = "client.authentication.k8s.io/v1"
	loggedIn := filepath.Join(t.TempDir(), "logged-in")
	login := &clientcmdapi.ExecConfig{APIVersion: version, InteractiveMode: clientcmdapi.NeverExecInteractiveMode, Command: "sh", Args: []string{
		"-c", `sleep 0.05; touch "$0"; echo "$1"`, loggedIn, `{"apiVersion":"` + version + `","kind":"ExecCredential","status":{"token":"ann"}}`,
	}}
	var deadline time.Time
	require.NoError(t, fixedConfig{config: rest.Config{ExecProvider: login, Timeout: time.Hour}, serve: func(r *http.Request) (*http.Response, error) {
		deadline, _ = r.Context().Deadline()
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(`{"kind":"ProducerList","items":[]}`))}, nil
	}}.list(t))
	file, err := os.Stat(loggedIn)
	require.NoError(t, err)
	require.WithinRange(t, deadline.Add(-time.Hour), file.ModTime(), time.Now())
}

func TestARequestToASilentClusterEnds(t *testing.T) {
	require.ErrorContains(t, fixedConfig{config: rest.Config{Timeout: time.Millisecond}, serve: func(r *http.Request) (*http.Response, error) {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}}.list(t), "the cluster does not answer")
}

func TestASandboxIsNamedIfNoPortAnswers(t *testing.T) {
	sandboxed := &corev1.Pod{Spec: corev1.PodSpec{RuntimeClassName: new("gvisor")}}
	require.Regexp(t, "runtime class gvisor .* use --url", explainPod(sandboxed, errNoProducer))
	require.NotContains(t, explainPod(sandboxed, errors.New("it is starting")).Error(), "gvisor")
	require.NotContains(t, explainPod(new(corev1.Pod), errNoProducer).Error(), "sandbox")
}
