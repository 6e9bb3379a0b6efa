package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/guide"
	"github.com/workpull/operator/internal/testing/programs"
)

// These tests run the recipes of the guides on joins, keys and schedules three times in a row, and once more after a repair.

// kitchen is local mode with one slot of testdata/recipes, which serves the guides' functions.
type kitchen struct {
	*plugin
	app  application
	hook *collector
}

func newKitchen(t *testing.T, producerFields string) kitchen {
	t.Helper()
	t.Parallel()
	k := kitchen{hook: newCollector(t)}
	k.app = application{t, projectWith(t, "delivery: {results: {}}, "+producerFields, "replicas: 1, worker: {concurrency: 1, handler: {http: {}}}")}
	require.NoError(t, os.CopyFS(k.app.dir, os.DirFS("testdata/recipes")))
	k.app.write("fan_out.py", printed(t, "joins.md", "Fan out, and join the results", "python"))
	k.app.write("webhook.py", printed(t, "joins.md", "Call a webhook when a job ends", "python"))
	k.plugin = start(t, k.app.dir, "--run=mailers=until [ -s url ]; do sleep 0.1; done; export JOBS_URL=$(cat url) WORKPULL_URL=$(cat url) WEBHOOK_ORIGINS="+k.hook.URL+
		"; "+withPackage(t, k.app.dir, "recipes_worker.py"))
	k.app.write("url", k.url())
	return k
}

func skipLongRecipe(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it starts many programs; run make test-long")
	}
}

// python runs code that has tasks and their client, which is called jobs, and returns the words that it prints.
func (k kitchen) python(code string) []string {
	k.t.Helper()
	const imports = "from datetime import *\nfrom workpull import *\ntasks = Tasks()\njobs = tasks.client\n"
	return strings.Fields(k.app.run("JOBS_URL=" + k.url() + " WORKPULL_URL=" + k.url() + " python3 -c " + guide.Quote(imports+code)))
}

// pasteAll runs the commands of a block, and returns the last one's output.
func (k kitchen) pasteAll(block string) (out string) {
	k.t.Helper()
	local := strings.NewReplacer("http://mails", "$URL", "curl ", "curl --fail -sS ", "kubectl workpull", "kubectl workpull --url $URL", " app ", " ")
	for line := range strings.Lines(block) {
		out, _ = k.paste(0, local.Replace(line))
	}
	return out
}

// breaks makes the jobs of a kind die until the result is called.
func (k kitchen) breaks(kind string) (repair func()) {
	k.app.write("broken-"+kind, "")
	return func() { require.NoError(k.t, os.Remove(filepath.Join(k.app.dir, "broken-"+kind))) }
}

// occupy keeps all further jobs waiting until the result is called.
func (k kitchen) occupy(id string) (release func()) {
	k.submitKind(id, "hold", "{}", nil)
	k.awaitJob(id, "running")
	return func() { k.finish(id) }
}

// printedWith returns the first block of a guide that has a text.
func printedWith(t *testing.T, page, text string) string {
	t.Helper()
	blocks := guide.Read(t, "../../docs/guides/"+page)
	i := slices.IndexFunc(blocks, func(b guide.Block) bool { return strings.Contains(b.Code, text) })
	require.NotEqual(t, -1, i, "%s has no block with %q", page, text)
	return blocks[i].Code
}

func TestRecipeOfAFanOut(t *testing.T) {
	skipLongRecipe(t)
	k := newKitchen(t, "")
	submit := func(document string) string {
		return k.pasteAll(strings.ReplaceAll(printedWith(t, "joins.md", "--id doc-7"), "doc-7", document))
	}
	for _, document := range []string{"doc-7", "doc-7", "doc-7", "doc-8"} {
		require.Contains(t, submit(document), `{"words":3,"failed":["`+document+`-1"]}`)
	}

	repair := k.breaks("count")
	require.Contains(t, submit("doc-9"), `{"words":0,"failed":["doc-9-0","doc-9-1","doc-9-2"]}`)
	repair()
	k.python(`jobs.redrive_all(tag="doc-9")
jobs.submit(Job(id="again", json={}, kind="total", after="doc-9"))`)
	k.requireResult("again", `{"words":3,"failed":["doc-9-1"]}`, jsonType)

	// The first cancellation drops the dead page.
	progress := printedWith(t, "joins.md", "cancel_all") + "print(counts['confirmed'], counts['dead'], counts['dropped'])\n"
	require.Equal(t, strings.Fields("2 1 0  2 0 1  2 0 1"), k.python(strings.Repeat(progress, 3)))
}

func TestRecipeOfAWebhook(t *testing.T) {
	skipLongRecipe(t)
	k := newKitchen(t, "")
	submit := func(id string) {
		k.python(fmt.Sprintf("import webhook\nwebhook.submit_with_webhook(Job(id=%q, json=1, headers={'kind': 'mail'}), %q)", id, k.hook.URL+"/"))
	}
	requireOneCall := func(id string) {
		k.awaitJob(id+"/ended", "confirmed")
		require.Equal(t, []string{`{"id": "` + id + `", "state": "confirmed"}`}, k.hook.with(t, `"`+id+`"`))
	}
	for _, id := range []string{"first", "first", "second"} {
		submit(id)
		requireOneCall(id)
	}

	repair := k.breaks("webhook")
	submit("third")
	k.awaitJob("third/ended", "dead")
	repair()
	k.python(`jobs.redrive_all(state="dead")`)
	requireOneCall("third")
}

func TestRecipesOfADebounce(t *testing.T) {
	skipLongRecipe(t)
	k := newKitchen(t, "")
	soon := printedWith(t, "unique.md", "def reindex_soon")
	eachMinute := strings.Replace(soon, "    reindex.with", "    "+printedWith(t, "unique.md", "second=0")+"    reindex.with", 1)
	eachMinute = strings.Replace(eachMinute, "run_at=timedelta(seconds=10)", "run_at=run_at", 1)
	require.Contains(t, eachMinute, "run_at=run_at")

	// edit makes three edits while no job can start, and then lets the last one be due.
	edits := 0
	edit := func(recipe string) (last string) {
		edits++
		defer k.occupy(fmt.Sprint("hold-", edits))()
		ids := k.python(recipe + `
ids, submit, tasks.client = [], jobs.submit, jobs
jobs.submit = lambda job: (receipt := submit(job), ids.append(receipt.id))[0]
for _ in range(3):
    reindex_soon(7)
try:
    jobs.reschedule(ids[-1], timedelta(0))
except RefusedError:  # it is due already
    pass
print(*ids)`)
		k.awaitJob(ids[0], "dropped")
		k.awaitJob(ids[1], "dropped")
		return ids[2]
	}
	for _, recipe := range []string{soon, eachMinute} {
		for range 3 {
			k.requireResult(edit(recipe), `{"document":7}`, jsonType)
		}
		repair := k.breaks("reindex")
		old := edit(recipe)
		k.awaitJob(old, "dead")
		repair()
		k.awaitJob(edit(recipe), "confirmed")
		k.awaitJob(old, "dropped") // so no redrive can undo the later job
	}
}

func TestRecipesOfSchedules(t *testing.T) {
	skipLongRecipe(t)
	programs.Need(t, programs.Curl)
	entries := strings.Split(strings.TrimSpace(printedWith(t, "schedules.md", "periodic:")), "\n    - ")[1:]
	k := newKitchen(t, "periodic: ["+strings.Join(entries, ", ")+"]")
	paste := func(text string) string { return k.pasteAll(printedWith(t, "schedules.md", text)) }
	for range 3 {
		paste("Workpull-Run-At: 2h")
		paste("/reschedule")
		k.awaitJob("reminder-7", "scheduled")
		for _, option := range []string{"Workpull-Group", "Workpull-Start-By"} {
			k.awaitJob(firstMatch(t, paste(option), `"id":"([^"]+)"`), "confirmed")
		}
		k.awaitJob(firstMatch(t, paste("--run digest"), `(digest@\S+) accepted`), "confirmed")
	}
	makeAndRemove := strings.Replace(printedWith(t, "schedules.md", "client.unschedule"), "tasks.client.unschedule",
		"print(len(list(jobs.list_periodic('report-'))))\njobs.unschedule", 1) + "print(len(list(jobs.list_periodic('report-'))))\n"
	require.Equal(t, strings.Fields("1 0  1 0  1 0"), k.python("class user: id = 7\n@tasks.task\ndef report(user): pass\n"+strings.Repeat(makeAndRemove, 3)))

	repair := k.breaks("digest")
	dead := firstMatch(t, paste("--run digest"), `(digest@\S+) accepted`)
	k.awaitJob(dead, "dead")
	repair()
	k.awaitJob(firstMatch(t, paste("--run digest"), `(digest@\S+) accepted`), "confirmed")
	k.awaitJob(dead, "dead")
}

// The guide of schedules advises a fixed tag for the jobs that a run submits, and that tag in the entry's after.
func TestRecipeOfARecurringFanOut(t *testing.T) {
	k := newKitchen(t, "periodic: [{name: nightly, every: 90d, kind: nightly, after: night}]")
	night := func(reads, total string) (run string) {
		run = k.python(`print(jobs.run_periodic("nightly"))`)[0]
		k.requireResult(run, reads, jsonType)
		k.requireResult(run+"-total", strings.ReplaceAll(total, "RUN", run), jsonType)
		return run
	}
	const whole = `{"words":6,"failed":[]}`
	for _, reads := range []string{"0", "3", "3"} {
		night(reads, whole)
	}

	repair := k.breaks("count")
	night("3", `{"words":0,"failed":["RUN-0","RUN-1","RUN-2"]}`)
	repair()
	k.python(`jobs.redrive_all(tag="night")
jobs.submit(Job(id="again", json={}, kind="total", after="night"))`)
	k.requireResult("again", whole, jsonType)
	night("3", whole)
}
