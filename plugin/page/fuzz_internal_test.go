package page

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// FuzzQuery checks that a link selects the same jobs as the address of its page, and asks for no change.
func FuzzQuery(f *testing.F) {
	f.Add("producer=a%2Fb&state=dead&prefix=+m&group=g&reason=%26&id=..&change=cancel&count=3&until=2026-01-31T09:00:00Z")
	f.Fuzz(func(t *testing.T, raw string) {
		if q, err := parse(raw); err == nil {
			linked, err := parse(strings.TrimPrefix(q.Link(""), "?"))
			require.NoError(t, err)
			q.After, q.Until = "", time.Time{}
			require.Equal(t, &query{Producer: q.Producer, Filter: q.Filter, ID: q.ID}, linked)
		}
	})
}
