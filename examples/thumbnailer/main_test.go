package main

import (
	"bytes"
	"image"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

func TestTheThumbnailIsTheResult(t *testing.T) {
	thumbnailer, err := configure(func(name string) string {
		return map[string]string{"MIN_JOB_DURATION": "20ms"}[name]
	})
	require.NoError(t, err)
	file, err := os.ReadFile(filepath.Join(goroot(t), "src/image/testdata/video-001.png"))
	require.NoError(t, err)

	begun := time.Now()
	job := worker.Job{Body: file, Header: map[string]string{"width": "30"}}
	got := workertest.Run(t.Context(), thumbnailer.do, job)
	require.Equal(t, workertest.Confirmed, got.Outcome, got.Err)
	require.GreaterOrEqual(t, time.Since(begun), 20*time.Millisecond)
	require.Equal(t, "image/png", got.Result.ContentType)
	picture, _, err := image.Decode(bytes.NewReader(got.Result.Body))
	require.NoError(t, err)
	require.Equal(t, 30, picture.Bounds().Dx())

	begun, job.Header["min-duration"] = time.Now(), "100ms"
	require.NoError(t, workertest.Run(t.Context(), thumbnailer.do, job).Err)
	require.GreaterOrEqual(t, time.Since(begun), 100*time.Millisecond)

	job.Header["width"] = "0"
	require.ErrorContains(t, workertest.Run(t.Context(), thumbnailer.do, job).Err, `header width is "0"`)
	job.Header["min-duration"] = "long"
	require.ErrorContains(t, workertest.Run(t.Context(), thumbnailer.do, job).Err, `header min-duration is "long"`)
}

// The manifests of v0.2.0 name a sink, and keep no results.
func TestTheThumbnailGoesToASink(t *testing.T) {
	sink := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, _, err := image.Decode(r.Body); err != nil || r.Method != http.MethodPut || r.RequestURI != "/results/a%2Fb" {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer sink.Close()
	thumbnailer, err := configure(func(name string) string { return map[string]string{"SINK_URL": sink.URL}[name] })
	require.NoError(t, err)
	file, err := os.ReadFile(filepath.Join(goroot(t), "src/image/testdata/video-001.png"))
	require.NoError(t, err)
	require.NoError(t, thumbnailer.do(t.Context(), &worker.Job{ID: "a/b", Body: file}))
	require.ErrorContains(t, thumbnailer.do(t.Context(), &worker.Job{ID: "other", Body: file}), "the sink returned 400")
}

func TestConfigureRefuses(t *testing.T) {
	for want, set := range map[string]map[string]string{
		`SINK_URL is "sink": want a URL`:                          {"SINK_URL": "sink"},
		`THUMBNAIL_WIDTH is "5000": want a number`:                {"THUMBNAIL_WIDTH": "5000"},
		`MIN_JOB_DURATION is "soon": want a duration such as 200`: {"MIN_JOB_DURATION": "soon"},
	} {
		_, err := configure(func(name string) string { return set[name] })
		require.ErrorContains(t, err, want)
	}
}

// goroot is the folder of Go, with pictures among its test data.
func goroot(t *testing.T) string {
	t.Helper()
	folder, err := exec.Command("go", "env", "GOROOT").Output()
	require.NoError(t, err)
	return strings.TrimSpace(string(folder))
}
