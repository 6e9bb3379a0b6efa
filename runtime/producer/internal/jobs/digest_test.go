package jobs

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/runtime/internal/jobpb"
)

// Queues hold these values, so every later release must compute the same.
func TestStoredIdentitiesDoNotChange(t *testing.T) {
	header := map[string]string{"kind": "mail", "amqp-type": "order", "amqp-routing-key": "paid", "request-id": "7"}
	require.Equal(t, []any{uint64(0x51121203a8d6c6b9), "mails~900dec6a", "7@mails", strings.Repeat("ü", 200) + "@f4c6b80074e87e9745c2c263e7f67381"}, []any{
		digestOf(&jobpb.Job{Body: []byte("Ann"), Header: header}),
		joboption.SourceAt("mails", "rabbitmq /"), scopedID("7", "mails"), scopedID(strings.Repeat("ü", 256), "mails"),
	})
}
