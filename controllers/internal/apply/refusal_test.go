package apply

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestFaultsThatARetryCuresAreNoRefusals(t *testing.T) {
	pods := schema.GroupResource{Resource: "pods"}
	for _, err := range []error{
		nil, context.DeadlineExceeded, apierrors.NewNotFound(pods, "a"), apierrors.NewAlreadyExists(pods, "a"),
		apierrors.NewTooManyRequests("later", 1), apierrors.NewTimeoutError("slow", 1), apierrors.NewServerTimeout(pods, "create", 1),
		apierrors.NewServiceUnavailable("stopping"), apierrors.NewInternalError(errors.New("etcdserver: leader changed")),
	} {
		require.False(t, Refused(err), err)
	}
}

func TestRefusalMessageFitsACondition(t *testing.T) {
	long := errors.New(strings.Repeat("€", 40_000))
	message := RefusalMessage([]error{long, long, long, long, long})
	require.Less(t, len(message), 32768)
	require.True(t, strings.HasSuffix(message, "€\nand 2 more"))
}
