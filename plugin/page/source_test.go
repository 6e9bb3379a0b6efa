package page

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/plugin/site"
)

func TestTheOverviewFollowsTheSourcesOfAProducer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		where := &scripted{names: []string{"mails"}}
		page := Handler(t.Context(), where)
		with := func(sources ...v1alpha1.SourceStatus) string {
			where.mu.Lock()
			where.sources = sources
			where.mu.Unlock()
			advance(listInterval)
			answer := httptest.NewRecorder()
			page.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://localhost/part/overview", http.NoBody))
			return strings.Join(strings.Fields(regexp.MustCompile("<[^>]*>").ReplaceAllString(answer.Body.String(), " ")), " ")
		}
		require.NotContains(t, strings.ToLower(with()), "source")

		orders := v1alpha1.SourceStatus{Name: "orders", State: v1alpha1.SourceWorking, Waiting: new(int64(7)), SetAside: new(int64(0))}
		text := with(orders)
		require.Contains(t, text, "Source State Waiting Set aside orders working 7 0 ")
		require.Contains(t, text, "mails 4,711 dead jobs 0 ", "a working source gets no remark")

		text = with(
			v1alpha1.SourceStatus{Name: "news", State: v1alpha1.SourceProducerFull, Waiting: new(int64(100_000)), SetAside: new(int64(2))},
			v1alpha1.SourceStatus{Name: "refunds", State: v1alpha1.SourceFailing, Message: "no table <script>\u202e"},
			v1alpha1.SourceStatus{Name: "added", State: site.SourceNoStatus},
		)
		require.Contains(t, text, "mails source refunds failing 4,711 dead jobs 2 set aside in news 0 ")
		require.Contains(t, text, "news waits for room 100,000&#43; 2 refunds failing no table &lt;script&gt;� – – added has no status – – ")
	})
}
