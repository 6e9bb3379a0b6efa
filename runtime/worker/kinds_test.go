package worker_test

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

type Mail struct {
	To string `json:"to"`
}

type Export struct {
	Month string `json:"month"`
}

func ExampleKinds() {
	kinds := worker.Kinds{
		"mail": worker.JSON(func(_ context.Context, _ *worker.Job, mail Mail) error {
			fmt.Println("mail to", mail.To)
			return nil
		}),
		"export": worker.JSONWithResult(func(_ context.Context, _ *worker.Job, export Export) ([]string, error) {
			return []string{export.Month + ".csv"}, nil
		}),
	}

	// A program calls worker.Main(kinds.Handle). A test needs no producer:
	run := func(kind, body string) workertest.Report {
		return workertest.Run(context.Background(), kinds.Handle, worker.Job{Header: map[string]string{"kind": kind}, Body: []byte(body)})
	}
	run("mail", `{"to": "ann@example.com"}`)
	fmt.Printf("%s\n", run("export", `{"month": "2027-03"}`).Result.Body)
	fmt.Println(run("fax", `{}`).Err)
	// Output:
	// mail to ann@example.com
	// ["2027-03.csv"]
	// unknown kind "fax"; wanted one of "export", "mail"
}

func TestKindAndBodyDecideTheOutcome(t *testing.T) {
	kinds := worker.Kinds{
		"mail":  worker.JSONWithResult(func(_ context.Context, _ *worker.Job, m *Mail) (string, error) { return m.To, nil }),
		"later": worker.JSONWithResult(func(context.Context, *worker.Job, Mail) (int, error) { return 1, worker.Snooze(time.Hour) }),
		"nan":   worker.JSONWithResult(func(context.Context, *worker.Job, any) (float64, error) { return math.NaN(), nil }),
		"odd":   worker.JSONWithResult(func(context.Context, *worker.Job, any) (complex128, error) { return 1i, nil }),
		"raw":   func(context.Context, *worker.Job) error { return nil },
		"unset": nil,
	}
	const wanted, undecodable = `; wanted one of "later", "mail", "nan", "odd", "raw"`, "decode the body as JSON for *worker_test.Mail: "
	for _, c := range []struct {
		kind, body string
		outcome    workertest.Outcome
		text       string // the result, or the start of the reason
	}{
		{"mail", `{"to": "Zoë", "new": 1}`, workertest.Confirmed, `"Zoë"`},
		{"raw", "\xff", workertest.Confirmed, ""},
		{"nan", "{}", workertest.Confirmed, "null"},
		{"later", "{}", workertest.Snoozed, "snoozed for 1h"},
		{"Mail", "{}", workertest.Failed, `unknown kind "Mail"` + wanted},
		{"unset", "{}", workertest.Failed, `unknown kind "unset"` + wanted},
		{"", "{}", workertest.Failed, `unknown kind ""` + wanted},
		{strings.Repeat("x", 5000), "{}", workertest.Failed, `unknown kind "` + strings.Repeat("x", 100) + `"` + wanted},
		{"mail", "", workertest.Dead, "the body is empty; wanted JSON for *worker_test.Mail"},
		{"mail", "null", workertest.Dead, "the body is null"},
		{"mail", "Ann", workertest.Dead, undecodable + "invalid character 'A'"},
		{"mail", "{}{}", workertest.Dead, undecodable + "invalid character '{' after top-level value"},
		{"mail", `{"to": 7}`, workertest.Dead, undecodable + "json: cannot unmarshal number into Go struct field Mail.to"},
	} {
		got := workertest.Run(t.Context(), kinds.Handle, worker.Job{Header: map[string]string{worker.KindHeader: c.kind}, Body: []byte(c.body)})
		require.Equal(t, c.outcome, got.Outcome, "%.20s %s: %v", c.kind, c.body, got.Err)
		if got.Err == nil {
			require.Equal(t, c.text, string(got.Result.Body))
		} else {
			require.True(t, strings.HasPrefix(got.Err.Error(), c.text), "the reason is %q, want %q", got.Err, c.text)
		}
	}
	got := workertest.Run(t.Context(), kinds.Handle, worker.Job{Header: map[string]string{worker.KindHeader: "odd"}, Body: []byte("{}")})
	require.Equal(t, workertest.Confirmed, got.Outcome)
	require.EqualError(t, got.ResultErr, "json: unsupported type: complex128")
	got = workertest.Run(t.Context(), kinds.Handle, worker.Job{})
	require.Equal(t, workertest.Failed, got.Outcome)
	require.EqualError(t, got.Err, `the job has no header "kind"`+wanted)
}
