package producer

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/pgtest"
)

func TestMain(m *testing.M) {
	code := pgtest.Main(m)
	if stopAPIServer != nil {
		if err := stopAPIServer(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
	os.Exit(code)
}

var (
	stopAPIServer  func() error // nil unless a test has started the server
	startAPIServer = sync.OnceValues(func() (_ *rest.Config, err error) {
		environment := &envtest.Environment{}
		stopAPIServer, err = apitest.Launch(environment)
		return environment.Config, err
	})
)

// sharedAPIServer returns the package's API server, because starting one costs seconds of processor time.
// It deletes all pods when the test ends, so a test with pods must not be parallel.
func sharedAPIServer(t *testing.T) *rest.Config {
	t.Helper()
	apitest.Need(t)
	config, err := startAPIServer()
	require.NoError(t, err)
	t.Cleanup(func() {
		pods := kubernetes.NewForConfigOrDie(config).CoreV1().Pods("default")
		require.NoError(t, pods.DeleteCollection(context.Background(), *metav1.NewDeleteOptions(0), metav1.ListOptions{}))
	})
	return rest.CopyConfig(config)
}
