package site

import (
	"io"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPoolsAreReadInAClusterWithoutTheCRDOfBudgets(t *testing.T) {
	read := func(spec string) (pools []Pool, lists []string) {
		s, err := OpenCluster(fixedConfig{serve: func(r *http.Request) (*http.Response, error) {
			if lists = append(lists, path.Base(r.URL.Path)); path.Base(r.URL.Path) != "workerpools" {
				return &http.Response{StatusCode: http.StatusNotFound, Body: io.NopCloser(strings.NewReader("404 page not found"))}, nil
			}
			list := `{"kind":"WorkerPoolList","items":[{"metadata":{"name":"llama"},"spec":` + spec + `}]}`
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(list))}, nil
		}})
		require.NoError(t, err)
		pools, err = s.Pools(t.Context())
		require.NoError(t, err)
		return pools, lists
	}
	pools, lists := read(`{}`)
	require.Equal(t, []Pool{{Name: "llama"}}, pools)
	require.Equal(t, []string{"workerpools"}, lists, "without a budget, none is asked for")

	pools, _ = read(`{"budget":{"name":"gpus"}}`)
	require.Equal(t, []Pool{{Name: "llama", Budget: &Budget{Name: "gpus", Problem: "the cluster lacks the CRD workerbudgets.workpull.dev"}}}, pools)
}
