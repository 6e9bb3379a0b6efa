package apply

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// etcdFault matches what the API server passes on from its storage.
var etcdFault = regexp.MustCompile(`etcdserver: |rpc error: `)

// Refused reports whether the API server or a policy has refused a write. That is every error answer, except those that a
// retry cures: a race with another writer, an overload, or a fault of etcd. A webhook may deny with any status code.
func Refused(err error) bool {
	var answer apierrors.APIStatus
	if !errors.As(err, &answer) {
		return false
	}
	if FromWebhook(err) {
		return true
	}
	switch status := answer.Status(); status.Code {
	case http.StatusNotFound, http.StatusConflict, http.StatusTooManyRequests,
		http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return false
	default:
		return !apierrors.IsServerTimeout(err) && !etcdFault.MatchString(status.Message)
	}
}

// FromWebhook reports whether an admission webhook has denied a write, or has failed.
func FromWebhook(err error) bool {
	return err != nil && strings.Contains(err.Error(), `admission webhook "`) || WebhookFailed(err)
}

// WebhookFailed reports whether the API server has refused a write because it could not call a webhook.
func WebhookFailed(err error) bool {
	return err != nil && strings.Contains(err.Error(), `failed calling webhook "`)
}

// Overtaken reports whether a write failed because its object is gone, has changed, or was replaced.
func Overtaken(err error) bool {
	return (apierrors.IsNotFound(err) || apierrors.IsConflict(err)) && !FromWebhook(err)
}

// namedRefusals and longestRefusal keep a message within the 32 KiB of a condition.
const namedRefusals, longestRefusal = 3, 8 << 10

// RefusalMessage returns the message of a condition for refused writes.
func RefusalMessage(refusals []error) string {
	var lines []string
	for _, err := range refusals[:min(len(refusals), namedRefusals)] {
		lines = append(lines, cut(err.Error(), longestRefusal))
	}
	if more := len(refusals) - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n")
}

// Refuses reports whether the API server has refused an object as invalid because of a field.
func Refuses(err error, field string) bool {
	var refusal apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &refusal) || refusal.Status().Details == nil {
		return false
	}
	return slices.ContainsFunc(refusal.Status().Details.Causes, func(c metav1.StatusCause) bool { return c.Field == field })
}
