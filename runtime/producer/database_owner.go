package producer

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/internal/podnotes"
)

// namespaceNote is the name of the pod's note that stores its namespace's UID.
const namespaceNote = "namespace"

// namespaceOwner makes a namespace's UID the owner of a PostgreSQL queue. It outlives the Producer, and differs between
// clusters. A variable would not do, because a backup tool copies it into another cluster. After the first answer, neither
// a load nor a restart of the container needs the API server.
func namespaceOwner(configure func() (*rest.Config, error), namespace string, notes *podnotes.Notes) postgres.Owner {
	return func(ctx context.Context) (string, error) {
		if uid := notes.Read(namespaceNote); len(uid) > 0 {
			return string(uid), nil
		}
		config, err := configure()
		if err != nil {
			return "", err
		}
		client, err := kubernetes.NewForConfig(config)
		if err != nil {
			return "", fmt.Errorf("create the Kubernetes client: %w", err)
		}
		ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
		defer cancel()
		found, err := client.CoreV1().Namespaces().Get(ctx, namespace, metav1.GetOptions{})
		if err != nil {
			return "", fmt.Errorf("read the UID of the namespace, which owns the queue: %w", err)
		}
		notes.Write(namespaceNote, []byte(found.UID))
		return string(found.UID), nil
	}
}
