package stock

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
)

func TestRetryOfTheExampleCronJobAddsNoJob(t *testing.T) {
	programs.Need(t, programs.Curl)
	example, err := os.ReadFile("../../examples/cron/cronjob.yaml")
	require.NoError(t, err)
	page, err := os.ReadFile("../../docs/guides/schedules.md")
	require.NoError(t, err)
	printed := regexp.MustCompile("(?s)(apiVersion: batch/v1\n.*?)```").FindSubmatch(page)[1]
	t.Run("example", func(t *testing.T) { retryCronJob(t, example) })
	t.Run("manual", func(t *testing.T) { retryCronJob(t, printed) })
}

func retryCronJob(t *testing.T, text []byte) {
	t.Helper()
	var cron batchv1.CronJob
	require.NoError(t, yaml.UnmarshalStrict(text, &cron))
	submit := cron.Spec.JobTemplate.Spec.Template.Spec.Containers[0]
	require.Contains(t, submit.Env[0].ValueFrom.FieldRef.FieldPath, batchv1.JobNameLabel)
	require.Contains(t, submit.Command[2], "http://jobs/v1/jobs")

	producer := newContainer(t, "jobs")
	producer.start()
	intake := "http://127.0.0.1:" + producer.environment[podenv.IntakePort]
	runPod := func(jobName string, words ...string) string {
		expand := strings.NewReplacer("http://jobs", intake)
		command := exec.CommandContext(await.Context(t), words[0])
		for _, word := range words[1:] {
			command.Args = append(command.Args, expand.Replace(word))
		}
		command.Env = []string{"PATH=" + os.Getenv("PATH"), submit.Env[0].Name + "=" + jobName} // no proxy
		testchild.EndWithParent(command)
		out, err := command.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	require.JSONEq(t, `{"id":"report-1","state":"waiting"}`, runPod("report-1", submit.Command...))
	require.Contains(t, runPod("report-1", submit.Command...), `"known":true`)
	require.JSONEq(t, `{"id":"report-2","state":"waiting"}`, runPod("report-2", submit.Command...))
	require.Contains(t, runPod("", "curl", "--silent", intake+"/v1/jobs/report-1"), `"deadline":`)
}
