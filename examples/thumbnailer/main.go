// Command thumbnailer is an example worker. Each job is a JPEG or PNG file. The
// worker creates a thumbnail of it and sets the thumbnail as the job's result.
//
// The job header "width" (Workpull-Header-Width) sets the thumbnail's width in
// pixels. The header "min-duration" makes one job take longer than
// MIN_JOB_DURATION. The other settings are environment variables:
//
//	THUMBNAIL_WIDTH    the width for jobs without a width header (64)
//	MIN_JOB_DURATION   the minimum duration of a job, such as 200ms (0s)
//	SINK_URL           if set, thumbnails go by PUT to <SINK_URL>/results/<job id> instead
package main

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/workpull/operator/examples/thumbnailer/thumbnail"
	"github.com/workpull/operator/runtime/worker"
)

const maxWidth = 4096

func main() {
	t, err := configure(os.Getenv)
	if err != nil {
		fmt.Fprintln(os.Stderr, "thumbnailer:", err)
		os.Exit(2)
	}
	worker.Main(t.do)
}

// thumbnailer holds the worker's settings.
type thumbnailer struct {
	width   int
	minimum time.Duration
	sink    *sink // nil if thumbnails are results
}

func configure(get func(string) string) (*thumbnailer, error) {
	t := &thumbnailer{width: 64}
	if text := get("SINK_URL"); text != "" {
		to, err := url.Parse(text)
		if err != nil || to.Scheme != "http" || to.Host == "" {
			return nil, fmt.Errorf("SINK_URL is %q: want a URL such as http://thumbnail-sink", text)
		}
		t.sink = &sink{url: to, pod: get("WORKPULL_POD_NAME")}
	}
	var err error
	if text := get("THUMBNAIL_WIDTH"); text != "" {
		if t.width, err = parseWidth(text); err != nil {
			return nil, fmt.Errorf("THUMBNAIL_WIDTH is %q: %w", text, err)
		}
	}
	if text := get("MIN_JOB_DURATION"); text != "" {
		if t.minimum, err = time.ParseDuration(text); err != nil || t.minimum < 0 {
			return nil, fmt.Errorf("MIN_JOB_DURATION is %q: want a duration such as 200ms", text)
		}
	}
	return t, nil
}

func parseWidth(text string) (int, error) {
	width, err := strconv.Atoi(text)
	if err != nil || width < 1 || width > maxWidth {
		return 0, fmt.Errorf("want a number of pixels from 1 to %d", maxWidth)
	}
	return width, nil
}

// do is the handler. A job can safely run again after its worker died.
func (t *thumbnailer) do(ctx context.Context, job *worker.Job) error {
	minimum := t.minimum
	if text, ok := job.Header["min-duration"]; ok {
		d, err := time.ParseDuration(text)
		if err != nil || d < 0 {
			return fmt.Errorf("header min-duration is %q: want a duration such as 5s", text)
		}
		minimum = max(minimum, d)
	}
	atLeast := time.NewTimer(minimum)
	defer atLeast.Stop()
	width := t.width
	if text, ok := job.Header["width"]; ok {
		var err error
		if width, err = parseWidth(text); err != nil {
			return fmt.Errorf("header width is %q: %w", text, err)
		}
	}
	small, format, err := thumbnail.Make(job.Body, width)
	if err != nil {
		return err
	}
	select {
	case <-atLeast.C:
	case <-ctx.Done():
		return ctx.Err()
	}
	if t.sink != nil {
		return t.sink.put(ctx, job, small, "image/"+format)
	}
	worker.SetResult(ctx, small, "image/"+format)
	return nil
}
