package producer

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIDsThatLookLikePathsCanBeAddressed(t *testing.T) {
	_, r := ready(t, nil)
	for id, escaped := range map[string]string{"/": "%2F", "//": "%2F%2F", ".": "%2E", "..": "%2E%2E"} {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+escaped, "x").code)
		path := "/v1/jobs/" + escaped
		require.Equal(t, id, r.call(t, "GET", path, "").fields(t)["id"])
		require.Equal(t, 405, r.call(t, "GET", path+"/cancel", "").code)
		require.Equal(t, 404, r.call(t, "POST", path+"/other", "").code)
		require.Equal(t, 409, r.call(t, "POST", path+"/redrive", "").code)
		require.Equal(t, map[string]any{"id": id, "state": "dropped"}, r.call(t, "POST", path+"/cancel", "").fields(t))
	}
	require.Equal(t, 200, r.call(t, "GET", "/v1/jobs/%2f", "").code)
	require.Equal(t, 404, r.call(t, "GET", "/v1/jobs/", "").code)
}
