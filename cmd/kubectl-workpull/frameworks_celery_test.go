package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/testing/testport"
)

const celeryManifest = `
apiVersion: workpull.dev/v1alpha1
kind: Producer
metadata: {name: app}
spec:
  delivery: {maxAttempts: 1}
  lanes: [{name: mails}, {name: reports}, {name: ranked, concurrency: 1}, {name: short, jobTimeout: 3s}]
---
apiVersion: workpull.dev/v1alpha1
kind: WorkerPool
metadata: {name: mailers}
spec:
  producerRef: {name: app}
  worker: {concurrency: 4, handler: {http: {}}}
  template: {spec: {containers: [{name: worker, image: app}]}}
  %s
`

// celeryApplication is proj.py with the two settings of the guide.
type celeryApplication struct {
	application
	backend string
}

// newCelery gives the application Redis as its result backend, and further lines of settings.
func newCelery(t *testing.T, size, settings string) celeryApplication {
	a := celeryApplication{application: newApplication(t, 1)}
	a.write("all.yaml", fmt.Sprintf(celeryManifest, size))
	port := fmt.Sprint(testport.Free(t, 1)[0])
	redis := exec.CommandContext(t.Context(), "redis-server", "--port", port, "--bind", "127.0.0.1", "--save", "", "--dir", a.dir)
	testchild.EndWithParent(redis)
	require.NoError(t, redis.Start())
	t.Cleanup(func() { _ = redis.Wait() }) // the context has killed it
	a.backend = "redis://127.0.0.1:" + port
	a.configure(settings)
	return a
}

func (a celeryApplication) configure(settings string) {
	guide := printed(a.t, "celery.md", "Change two settings", "python")
	guide = strings.Replace(guide, `"workpull://app"`, `open("url").read().replace("http", "workpull")`, 1)
	a.write("celeryconfig.py", fmt.Sprintf("%sresult_backend = %q\n%s\n", guide, a.backend, settings))
}

// start runs local mode, whose pool has the worker's command with some further words before and after it.
func (a celeryApplication) start(before, after string) *plugin {
	p := start(a.t, a.dir, "--run=mailers=until [ -s url ]; do sleep 0.1; done; exec env C_FORCE_ROOT=1 PYTHONPATH=$PWD "+before+" celery -A proj worker "+after)
	a.write("url", p.url())
	return p
}

// check runs tests of check_celery.py, up to the first that fails.
func (a celeryApplication) check(variables, tests string) {
	a.t.Helper()
	a.run("exec env PYTHONPATH=$PWD " + variables + " python3 -W ignore::ResourceWarning check_celery.py --failfast " + tests)
}

func TestFrameworksRunCeleryWithEachPool(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ options, settings, classes string }{
		"prefork":      {"", "", "Tasks Processes"},
		"new children": {"--max-tasks-per-child 1", "worker_send_task_events = True", "Tasks.test_retries Tasks.test_a_failure_has_its_reason_timeline_and_own_log"},
		"threads":      {"--pool threads", "", "Tasks"},
		"gevent":       {"--pool gevent", "", "Tasks Greenlets"},
		"pickle":       {"", "task_serializer = 'pickle'", "Tasks.test_revoke_a_waiting_task Tasks.test_a_job_lasts_as_long_as_its_task"},
	} {
		t.Run(name, func(t *testing.T) {
			a := newCelery(t, "replicas: 1", c.settings)
			p := a.start("", c.options)
			a.check("", c.classes)
			require.NotContains(t, p.log(), "an error outside its task")
			require.Equal(t, strings.Contains(c.settings, "events"), strings.Contains(p.log(), "events are dropped"))
		})
	}
}

func TestFrameworksNeverStartACeleryTaskTwice(t *testing.T) {
	a := newCelery(t, "replicas: 1", "")
	p := a.start("", "")
	a.check(fmt.Sprint("PRODUCER_PID=", p.awaitProducer(0).PID), "Losses")
}

func TestFrameworksKeepARevokedCeleryTaskFromRunning(t *testing.T) {
	a := newCelery(t, "replicas: 1", "")
	a.start("CELERY_WORKER_REVOKE_EXPIRES=1", "")
	a.check("", "Revocations")
}

func TestFrameworksRunCelerysScheduleWithoutABeatPod(t *testing.T) {
	const schedule = `
from celery.schedules import crontab
timezone = "Europe/Berlin"
beat_schedule = {"often": {"task": "proj.tick", "schedule": 10, "args": ["often"]},
                 "nightly": {"task": "proj.mail", "schedule": crontab("*/30", 2, "mon-fri"), "options": {"expires": 60}},
                 "first Monday": {"task": "proj.say", "schedule": crontab(0, 8, "mon", "1-7")}}
`
	setting := printed(t, "celery.md", "Replace the beat pod", "python")
	a := newCelery(t, "autoscaling: {maxReplicas: 1}", schedule+setting)
	p := a.start("", "")
	a.check("", "Tasks.test_result_and_base_class Beat.test_entries Beat.test_each_run_publishes_one_task Beat.test_the_weekday_of_a_day_of_the_month")
	require.Contains(t, a.refused("celery -A proj beat --scheduler celery.beat:Scheduler"), "a second time")

	a.configure(schedule + "from celery.schedules import schedule\nclass Own(schedule): pass\nbeat_schedule['own'] = {'task': 'proj.tick', 'schedule': Own(1), 'args': ['own']}")
	p.do("restart")
	a.check("", "WithoutBeat.test_entries_are_removed WithoutBeat.test_celery_beat_publishes_a_schedule_of_its_own_class")
}

func TestFrameworksWakeACeleryPoolForItsSchedule(t *testing.T) {
	const schedule = `beat_schedule = {"often": {"task": "proj.tick", "schedule": 50, "args": ["often"]}}` + "\n"
	a := newCelery(t, "autoscaling: {maxReplicas: 1, idleTimeoutSeconds: 1}\n  strategy: {tryTemplate: true}", schedule+printed(t, "celery.md", "Replace the beat pod", "python"))
	a.start("", "")
	a.check("", "Beat.test_a_run_wakes_the_pool")
}

func TestFrameworksReportCeleryTasksToDjangoAndSentry(t *testing.T) {
	a, sentry := newCelery(t, "replicas: 1", ""), newCollector(t)
	a.withDatabase("")
	a.backend = "django-db"
	a.write("brotli.py", "raise ImportError") // the SDK then compresses with gzip
	a.write("results.py", `from shop.settings import *; INSTALLED_APPS = ["django_celery_results"]`)
	a.configure(fmt.Sprintf(`
import os, django, sentry_sdk
os.environ["DJANGO_SETTINGS_MODULE"] = "results"
django.setup()
sentry_sdk.init("http://key@%s/1")`, sentry.Listener.Addr()))
	a.run("python3 -m django migrate --settings results")
	a.start("DJANGO_SETTINGS_MODULE=results", "")
	a.check("DJANGO_SETTINGS_MODULE=results", "Reported")
	require.Contains(t, sentry.with(t, `"value":"reported"`)[0], `"transaction":"proj.fail"`)
}

// refused runs a command that must fail, and returns its output.
func (a celeryApplication) refused(line string) string {
	command := exec.CommandContext(await.Context(a.t), "sh", "-c", "exec env C_FORCE_ROOT=1 PYTHONPATH=$PWD "+line)
	command.Dir = a.dir
	out, err := command.CombinedOutput()
	require.Error(a.t, err, "%s", out)
	return string(out)
}

func TestFrameworksRefuseWhatCeleryCannotDoHere(t *testing.T) {
	a := newCelery(t, "replicas: 0", "")
	a.write("url", "http://127.0.0.1:1")
	const worker, scheduled = "WORKPULL_CONCURRENCY=2 celery -A proj worker ", "beat_scheduler = 'workpull.celery:Scheduler'\n"
	for name, c := range map[string]struct{ command, settings string }{
		"outside a pool":                   {"celery -A proj worker", ""},
		"-Q":                               {worker + "-Q mails", ""},
		"--autoscale":                      {worker + "--autoscale 4,1", ""},
		"--beat":                           {worker + "--beat", ""},
		"solo with 2 slots":                {worker + "--pool solo", ""},
		"rpc://":                           {worker, "result_backend = 'rpc://'"},
		"a result backend of its own":      {worker, "result_backend = 'workpull://app'"},
		"task_protocol 1":                  {worker, "task_protocol = 1"},
		"worker_direct":                    {worker, "worker_direct = True"},
		`"priorities": None`:               {worker, "broker_transport_options = {'queue_order_strategy': 'priority'}"},
		"such as workpull://app":           {worker, "broker_url = 'redis://redis'"},
		"Broadcast queue 'all'":            {worker + "-I more", "from kombu.common import Broadcast; more = [Broadcast('all')]"},
		"x-dead-letter-exchange":           {worker + "-I more", "from kombu import Queue; more = [Queue('a', queue_arguments={'x-dead-letter-exchange': 'b'})]"},
		"periodic task 'own', which is so": {worker, scheduled + "from celery import schedules\nclass Own(schedules.schedule): pass\nbeat_schedule = {'own': {'task': 'a', 'schedule': Own(5)}}"},
	} {
		a.configure(c.settings)
		a.write("more.py", "import celeryconfig, proj\nfor queue in celeryconfig.more: proj.app.amqp.queues.add(queue)")
		require.NoError(t, os.RemoveAll(filepath.Join(a.dir, "__pycache__")))
		require.Contains(t, a.refused(c.command), name)
	}
}
