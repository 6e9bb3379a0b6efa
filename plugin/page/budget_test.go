package page

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/plugin/site"
)

func TestTheOverviewShowsTheBudgetsOfItsProducers(t *testing.T) {
	for budget, want := range map[string]string{
		`{name: gpus, resource: nvidia.com/gpu, limit: 4, need: 9, used: 4, pools: [
			{name: llama, producer: summaries, need: 6, share: 2, used: 3}, {name: mailers, producer: mails, need: 3, share: 2, used: 1}]}`: "" +
			"WorkerBudget gpus limit 4 nvidia.com/gpu · 9 needed · 4 used Pool Producer Need Share Used Part of the limit " +
			"llama summaries 6 2 3 above its share mailers mails 3 2 1 needs more",
		`{name: gpus, resource: pods, limit: 0, pools: [{name: mailers, producer: mails, used: 1}]}`: "limit 0 pods Pool",
		`{name: gpus, resource: memory, limit: 8Gi, problem: the minimums are too high}`:             "WorkerBudget gpus limit 8Gi memory The minimums are too high.",
		`{name: gpus, problem: it does not exist}`:                                                   "WorkerBudget gpus It does not exist.",
	} {
		synctest.Test(t, func(t *testing.T) {
			where := &scripted{names: []string{"mails", "other"}, budget: new(site.Budget)}
			require.NoError(t, yaml.Unmarshal([]byte(budget), where.budget))
			page := Handler(t.Context(), where)
			text := func(query string) string {
				answer := httptest.NewRecorder()
				page.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://localhost/part/overview"+query, http.NoBody))
				require.NotRegexp(t, "NaN|Inf", answer.Body.String())
				return strings.Join(strings.Fields(regexp.MustCompile("<[^>]*>").ReplaceAllString(answer.Body.String(), " ")), " ")
			}
			require.Equal(t, 1, strings.Count(text(""), want), text(""))
			require.Equal(t, 1, strings.Count(text("?producer=mails"), want))
			require.NotContains(t, text("?producer=other"), "WorkerBudget")
		})
	}
}
