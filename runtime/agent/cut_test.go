package agent

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/worker"
)

func TestRetryAfterThatIsCutIsQuoted(t *testing.T) {
	for value, want := range map[string]string{
		"86400":         `429: Too Many Requests; snoozed for 24h0m0s`,
		"300000":        `429: Too Many Requests; Retry-After is "300000"; snoozed for 24h0m0s`,
		"1798367400000": `429: Too Many Requests; Retry-After is "1798367400000"; snoozed for 24h0m0s`,
	} {
		response := &http.Response{StatusCode: http.StatusTooManyRequests, Header: http.Header{"Retry-After": {value}}, Body: http.NoBody}
		require.EqualError(t, offline(&settings{}).outcomeOf(t.Context(), &worker.Job{}, response), want)
	}
}
