package intake

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRefusedUploadsAreAskedToReturnInTurn(t *testing.T) {
	var p pacing
	now := time.Now()
	refuse := func(uploads int, bytes int64) (lastAdvice string) {
		for range uploads {
			w := httptest.NewRecorder()
			p.setRetryAfter(w, &http.Request{ContentLength: bytes}, now)
			unavailable("no memory").write(w)
			lastAdvice = w.Header().Get("Retry-After")
		}
		return lastAdvice
	}
	require.Equal(t, "2", refuse(128, 1<<20))
	require.Equal(t, "10", refuse(512, 1<<20))
	require.Equal(t, "2", refuse(1, smallUpload), "a small job does not wait for them")
	require.Equal(t, "30", refuse(3000, 1<<20))
	now = now.Add(longestAdvice)
	require.Equal(t, "2", refuse(1, 1<<20))
}
