package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/browser"
	"github.com/workpull/operator/runtime/worker"
)

var screenshots = flag.String("screenshots", "", "folder for the pictures of TestScreenshots")

// deliver takes the time that its job names, and then fails as that says.
func deliver(_ context.Context, j *worker.Job) error {
	var fields struct {
		Seconds      float64
		Error, Retry string
	}
	_ = json.Unmarshal(j.Body, &fields)
	time.Sleep(time.Duration(fields.Seconds * float64(time.Second)))
	if fields.Error != "" {
		return worker.Dead(errors.New(fields.Error))
	}
	if fields.Retry != "" {
		return errors.New(fields.Retry)
	}
	return nil
}

// TestScreenshots plays two waves of mails, and takes pictures of each document. make screenshots runs it.
func TestScreenshots(t *testing.T) {
	if *screenshots == "" {
		t.Skip("it needs -screenshots")
	}
	dir := projectWith(t, "delivery: {backoff: {initial: 10m, max: 1h}}",
		"worker: {concurrency: 2}, drain: {timeout: 1s}, autoscaling: {maxReplicas: 9, targetDrainSeconds: 10, idleTimeoutSeconds: 5}")
	manifest, err := os.ReadFile(filepath.Join(dir, "all.yaml"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(strings.ReplaceAll(string(manifest), "jobs", "mails")), 0o600))
	// Workers start slowly once the file slow exists.
	p := start(t, dir, `--run=mailers=[ -e slow ] && sleep 30; TEST_ROLE=deliverer exec "$TEST_PROGRAM"`, "--env=WORKPULL_LOG_LEVEL=error")
	p.awaitProducer(0)
	b := browser.Start(t)
	shoot := func(name string) {
		for _, scheme := range []string{"dark", "light"} {
			b.Scheme(scheme)
			b.Screenshot(filepath.Join(*screenshots, name+"-"+scheme+".png"))
		}
		b.Resize(380, 1000)
		b.Screenshot(filepath.Join(*screenshots, name+"-narrow.png"))
		b.Resize(1280, 800)
	}
	next := 4700
	submit := func(jobs int, fields func(n int) string) {
		var file strings.Builder
		for range jobs {
			next++
			fmt.Fprintf(&file, `{"order":%d,"to":"customer%[1]d@example.com",%s}`+"\n", next, fields(next))
		}
		p.write("mails.jsonl", file.String())
		p.do("submit mails -f mails.jsonl --id order --id-prefix mail-")
	}
	wave := func(n int) string {
		switch {
		case n%61 == 0:
			return `"error":"422: no recipient"`
		case n%47 == 0:
			return `"retry":"smtp: 451 greylisted, try again later"`
		case n%7 == 0:
			return fmt.Sprintf(`"error":"smtp: dial tcp 10.0.0.%d:25: connection refused"`, n%200)
		}
		return fmt.Sprintf(`"seconds":%.1f`, 0.3+float64(n%9)/5)
	}
	b.Open(p.status.Load().Page)
	b.Await(".vacant", "No pods")
	shoot("idle")
	submit(240, wave)
	b.Await(".tile", "busy")
	b.Await(".vacant", "No pods")
	p.do("submit mails -d '{\"seconds\":60}' --id newsletter-52")
	submit(50, wave)
	p.do("submit mails -f mails.jsonl --id order --id-prefix reminder- --run-at 24h --deadline 36h --priority low")
	b.Await(".pool .legend", "[4-9] busy")
	submit(12, func(n int) string { return fmt.Sprintf(`"seconds":%d`, 3+n%9) })
	time.Sleep(3 * time.Second)
	p.write("slow", "")
	submit(150, wave)
	time.Sleep(5 * time.Second)
	p.do("retire mails mailers-0")
	time.Sleep(2 * time.Second)
	shoot("overview")
	b.Click("a.count.dead")
	b.Await(".reasons, .list", "refused.*\n.*refused")
	shoot("jobs")
	b.Click(".reasons .main")
	b.Await("h1", "Redrive")
	shoot("confirm")
	b.Click(".confirm a")
	b.Click(".list .id")
	b.Click("summary")
	b.Await("details", "customer")
	shoot("job")
	b.Open(p.status.Load().Page)
	b.Click("a.count.scheduled")
	b.Await(".list", "reminder")
	shoot("scheduled")
	b.Click(".list .id")
	b.Await(".job", "Deadline")
	shoot("options")
}
