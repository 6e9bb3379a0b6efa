package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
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

// shoot takes a dark, a light and a narrow picture.
func shoot(b *browser.Browser, name string) {
	b.Resize(1280, 880)
	for _, scheme := range []string{"dark", "light"} {
		b.Scheme(scheme)
		b.Screenshot(filepath.Join(*screenshots, name+"-"+scheme+".png"))
	}
	b.Resize(380, 1000)
	b.Screenshot(filepath.Join(*screenshots, name+"-narrow.png"))
	b.Resize(1280, 800)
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
	shoot(b, "idle")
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
	shoot(b, "overview")
	b.Click("a.count.dead")
	b.Await(".reasons, .list", "refused.*\n.*refused")
	shoot(b, "jobs")
	b.Click(".reasons .main")
	b.Await("h1", "Redrive")
	shoot(b, "confirm")
	b.Click(".confirm a")
	b.Click(".list .id")
	b.Click("summary")
	b.Await("details", "customer")
	shoot(b, "job")
	b.Open(p.status.Load().Page)
	b.Click("a.count.scheduled")
	b.Await(".list", "reminder")
	shoot(b, "scheduled")
	b.Click(".list .id")
	b.Await(".job", "Deadline")
	shoot(b, "options")
}

// TestScreenshotsOfTwelveProducers has each kind of trouble, long ids and stack traces.
func TestScreenshotsOfTwelveProducers(t *testing.T) {
	if *screenshots == "" {
		t.Skip("it needs -screenshots")
	}
	dir, flags, manifest := t.TempDir(), []string{"--env=WORKPULL_LOG_LEVEL=error"}, ""
	for name := range strings.FieldsSeq("audit embeddings exports imports invoices mails nightly-reconciliation-of-accounts reports search-index thumbnails transcripts webhooks") {
		manifest += fmt.Sprintf("---\n{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {name: %s}, spec: {queue: {memory: {}}}}\n", name)
		if name == "reports" {
			continue
		}
		manifest += fmt.Sprintf("---\n{apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, metadata: {name: %s}, spec: {producerRef: {name: %[1]s}, drain: {timeout: 1s},\n"+
			"  autoscaling: {maxReplicas: 1}, template: {spec: {containers: [{name: worker, image: x}]}}}}\n", name)
		flags = append(flags, "--run="+name+"="+cmp.Or(map[string]string{"transcripts": "exit 3"}[name], `TEST_ROLE=deliverer exec "$TEST_PROGRAM"`))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(manifest), 0o600))
	p := start(t, dir, flags...)
	p.awaitProducer(0)
	b := browser.Start(t)
	b.Open(p.status.Load().Page)
	b.Await(".lines .badge", `^no pool(\nfine){11}$`)

	const folder = "s3://shop-media-production/customers/originals/2027/01/"
	reasons := []string{
		"500: Traceback (most recent call last):\n  File \"/app/worker.py\", line 31, in handle\n    return thumbnail(job.json())\n           ^^^^^^^^^^^^^^^^^^^^^\n" +
			"  File \"/usr/lib/python3/site-packages/PIL/Image.py\", line 3536, in open\n    raise UnidentifiedImageError(msg)\nPIL.UnidentifiedImageError: cannot identify image file",
		"500: TypeError: Cannot read properties of undefined (reading 'width')\n    at resize (/app/dist/resize.js:12:19)\n    at async Server.handle (/app/dist/worker.js:40:5)\n    at async run (/app/dist/main.js:7:1)",
	}
	var file strings.Builder
	for n := range 112 {
		fmt.Fprintf(&file, `{"id":"%ssummer-party-%d.jpg","header":{"kind":"thumbnail","width":"320","tenant":"acme"},"json":{"error":%q}}`+"\n", folder, n, reasons[n%3/2])
	}
	p.write("photos.jsonl", file.String())
	p.do("submit thumbnails -f photos.jsonl --format batch")
	p.do("pause exports")
	p.do("pause audit")
	p.write("rows", strings.Repeat("{}\n", 1200))
	for _, name := range []string{"exports", "reports", "transcripts", "mails"} {
		p.do("submit " + name + " -f rows --format json")
	}
	p.do("submit invoices -f rows --format json --run-at 9h")
	p.do(`submit embeddings -d '{"seconds":600}' --id ` + folder + "catalogue.pdf")
	p.do(`submit imports -d '{"seconds":600}' --deadline 1s`)
	b.Await(".lines", "(?s)sick pod.*112 dead jobs.*expired")
	for _, producer := range p.status.Load().Producers {
		if producer.Name == "webhooks" {
			require.NoError(t, syscall.Kill(producer.PID, syscall.SIGSTOP))
			defer kill(t, producer.PID)
		}
	}
	b.Await(".lines .badge", "^unreachable")
	shoot(b, "twelve")
	b.Click(".lines .dead.some a")
	b.Await(".reasons, .list", "Unidentified.*\n.*Unidentified")
	shoot(b, "traces")
	b.Click(".list .id")
	b.Await(".headers", "thumbnail")
	shoot(b, "headers")
	b.Open(p.status.Load().Page + "/jobs?producer=mails&state=confirmed")
	b.Await(".list", "confirmed")
	shoot(b, "confirmed")
	b.Open(p.status.Load().Page + "/?producer=embeddings")
	b.Await(".tile", "catalogue")
	shoot(b, "long-id")
}

// TestScreenshotsOfABudget has a pool that gives up a GPU, and pools that wait for one.
func TestScreenshotsOfABudget(t *testing.T) {
	if *screenshots == "" {
		t.Skip("it needs -screenshots")
	}
	dir, flags := t.TempDir(), []string{"--env=WORKPULL_LOG_LEVEL=error"}
	manifest := "{apiVersion: workpull.dev/v1alpha1, kind: WorkerBudget, metadata: {name: gpus}, spec: {resource: nvidia.com/gpu, limit: 4, minTurnSeconds: 1}}\n"
	for name := range strings.FieldsSeq("embeddings images summaries transcripts") {
		manifest += fmt.Sprintf("---\n{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {name: %s}, spec: {queue: {memory: {}}}}\n"+
			"---\n{apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, metadata: {name: %[1]s}, spec: {producerRef: {name: %[1]s}, drain: {timeout: 1s}, budget: {name: gpus},\n"+
			"  autoscaling: {maxReplicas: 4, targetJobsPerSlot: 1}, template: {spec: {containers: [{name: worker, image: x, resources: {limits: {nvidia.com/gpu: 1}}}]}}}}\n", name)
		flags = append(flags, "--run="+name+`=TEST_ROLE=deliverer exec "$TEST_PROGRAM"`)
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(manifest), 0o600))
	p := start(t, dir, flags...)
	p.awaitProducer(0)
	b := browser.Start(t)
	b.Open(p.status.Load().Page)
	p.write("rows", strings.Repeat(`{"seconds":600}`+"\n", 3))
	p.do("submit summaries -f rows --format json")
	b.Await(".lines", "3 busy")
	p.do("submit embeddings -f rows --format json")
	b.Await(".lines", "1 busy")
	p.do("submit transcripts -f rows --format json")
	b.Await(".lines, .budget", "(?s)waits for its budget.*above its share")
	shoot(b, "budget")
	b.Open(p.status.Load().Page + "/?producer=transcripts")
	b.Await(".budget", "summaries")
	shoot(b, "budget-of-one")
	t.Log("\n" + p.do("top") + p.do("top transcripts") + p.do("explain pool/summaries"))
}

// TestScreenshotsOfPeriodicJobsAndTags has an entry in each state, and a join that waits.
func TestScreenshotsOfPeriodicJobsAndTags(t *testing.T) {
	if *screenshots == "" {
		t.Skip("it needs -screenshots")
	}
	p := startMailers(t, "periodic: [{name: digest, cron: '0 2 * * *', timeZone: Europe/Berlin, kind: digest}]", "worker: {concurrency: 4}, drain: {timeout: 1ms}")
	p.do("periodic jobs --set sync --every 2s")
	p.do(`periodic jobs --set export:tenant-4711 --every 2s -d '{"error":"s3: the bucket exports does not exist"}'`)
	p.do(`periodic jobs --set reindex --every 1s -d '{"hold":"x"}'`)
	p.write("pages.jsonl", strings.Repeat(`{"q":"text"}`+"\n", 30)+`{"error":"422: the page is blank"}{"hold":"x"}{"snooze":"x"}`)
	p.do("submit jobs -f pages.jsonl --tag scan-7 --header kind=ocr")
	p.do("submit jobs -d '{}' --id assemble-7 --after scan-7 --unique-key scan-7 --header kind=assemble")
	b := browser.Start(t)
	b.Open(p.status.Load().Page)
	b.Await(".producer .note", "no longer succeed")
	shoot(b, "periodic-overview")
	b.Click(`[data-key="periodic"]`)
	b.Await(".entries", "(?s)bucket.*waiting.*succeeded")
	shoot(b, "periodic")
	t.Log("\n" + p.do("periodic jobs") + p.do("top jobs") + p.do("jobs jobs") + p.do("explain jobs assemble-7"))
	b.Click(".entries .main")
	b.Await("h1", "Run digest")
	shoot(b, "periodic-run")
	b.Click(".confirm button")
	b.Await("h1", "digest@")
	b.Open(p.status.Load().Page + "/jobs?producer=jobs")
	b.Await(".list", "after scan-7")
	shoot(b, "tags")
	b.Click(".list a.chip")
	b.Await(".tag", "30 done")
	shoot(b, "tag")
	b.Open(p.status.Load().Page + "/job?producer=jobs&id=assemble-7")
	b.Await(".job", "unfinished")
	shoot(b, "join")
}

// TestScreenshotsOfLanes takes pictures of an application with 40 lanes and 90 kinds.
func TestScreenshotsOfLanes(t *testing.T) {
	if *screenshots == "" {
		t.Skip("it needs -screenshots")
	}
	lanes := "{name: pages, kinds: ['shop.tasks.0.*'], concurrency: 2}, {name: partner, kinds: ['shop.tasks.1.*'], rateLimit: {jobs: 5, interval: 1m}}"
	var served []string
	for n := 2; n < 39; n++ {
		lanes += fmt.Sprintf(", {name: ingestion-queue-%d, kinds: ['shop.tasks.%[1]d.*']}", n)
		served = append(served, fmt.Sprint("ingestion-queue-", n))
	}
	dir := projectWith(t, "pausedLanes: [ingestion-queue-7], lanes: ["+lanes+"]",
		"worker: {concurrency: 4}, drain: {timeout: 1ms}, lanes: [default, partner, "+strings.Join(served[1:], ", ")+"]")
	withPool(t, dir, "gpus", "worker: {concurrency: 4}, drain: {timeout: 1ms}, lanes: [pages]")
	p := start(t, dir, "--env=WORKPULL_LOG_LEVEL=error", "--", "sh", "-c", `TEST_ROLE=deliverer exec "$TEST_PROGRAM"`)
	p.awaitProducer(0)
	var file strings.Builder
	for n := range 900 {
		kind, body := fmt.Sprintf("shop.tasks.%d.send_order_confirmation_%d", n%90%40, n%90), "{}"
		switch {
		case n%90%40 == 0:
			body = `{"seconds":600}`
		case n%90 == 89:
			kind, body = "<b>"+strings.Repeat("long", 45), `{"error":"422: no recipient"}`
		case n%23 == 0:
			body = `{"error":"smtp: connection refused"}`
		}
		fmt.Fprintf(&file, `{"id":"order-%d","json":%s,"header":{"kind":%q}}`+"\n", n, body, kind)
	}
	p.write("jobs.jsonl", file.String())
	p.do("submit jobs -f jobs.jsonl")
	p.awaitJob("order-899", "dead")
	t.Log("\n" + p.do("top jobs"))
	b := browser.Start(t)
	b.Open(p.status.Load().Page)
	b.Await(".lanes .more", "32 more lanes")
	shoot(b, "lanes")
	b.Resize(1280, 1700)
	b.Screenshot(filepath.Join(*screenshots, "lanes-whole.png"))
	b.Resize(380, 2600)
	b.Screenshot(filepath.Join(*screenshots, "lanes-whole-narrow.png"))
	b.Resize(1280, 3000)
	b.Click(".lanes .more")
	b.Await(".lanes b", "ingestion-queue-38")
	b.Screenshot(filepath.Join(*screenshots, "lanes-all.png"))
	b.Click("a.count.dead")
	b.Await(".list", "refused")
	shoot(b, "lanes-jobs")
}
