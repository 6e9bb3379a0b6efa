package job_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/job"
)

func TestAPatternLeavesOutWhatDiffersFromJobToJob(t *testing.T) {
	for reason, want := range map[string]string{
		"500: smtp: connection refused": "500: smtp: connection refused",
		"422":                           "422",
		"exit code 3: line 17":          "exit code 3: line *",
		"500: upstream answered 404 for order 404":           "500: upstream answered 404 for order *",
		"HTTP Error 503: [Errno 111] status=1 code 4711":     "HTTP Error 503: [Errno 111] status=1 code 4711",
		"471 rows are missing":                               "* rows are missing",
		"dial tcp 10.0.0.7:25: i/o timeout":                  "dial tcp *: i/o timeout",
		"dial tcp [2001:db8::7]:25: refused":                 "dial tcp [*::*]:*: refused",
		"timed out after 1.5s at 2026-01-02T03:04:05Z.":      "timed out after * at *.",
		"user 550e8400-e29b-41d4-a716-446655440000 is gone":  "user * is gone",
		"no mailbox <ada.l+x@example.com>":                   "no mailbox <*>",
		"GET https://api.example.com/orders/17/items failed": "GET https://api.example.com/orders/*/items failed",
		`job "to ada" failed, and so did to adam`:            `job "*" failed, and so did to adam`,
		"Größe 1,024\n\tüberschritten: 日本":                   "Größe * überschritten: 日本",
		" \n": job.NoReason,
	} {
		j := job.Info{ID: "to ada", State: job.Dead, Reason: reason}
		assert.Equal(t, want, j.Pattern())
	}
	short := job.Info{ID: "a", State: job.Delayed, Reason: "not a file"}
	assert.Equal(t, "not a file", short.Pattern())
}

func TestAPatternKeepsNamesAndCodes(t *testing.T) {
	pattern := func(reason string) string {
		return (&job.Info{ID: "INV-00123", State: job.Dead, Reason: reason}).Pattern()
	}
	for _, reason := range []string{
		"ORA-00060", "500: ORA-01400: cannot insert NULL", "(oracledb.DatabaseError) ORA-00060: deadlock", "E11000 duplicate key", "error TS2345",
		"S3 timed out", "EC2 timed out", "column address1 is missing", "column address_2 is missing", "s3.amazonaws.com is away",
		"psycopg2.errors.UniqueViolation", "boto3.exceptions.S3UploadFailedError", "Error 1062", "SQLSTATE[42S02]", "(SQLSTATE 23505)",
	} {
		assert.Equal(t, reason, pattern(reason))
	}
	for reason, want := range map[string]string{
		"INV-00123: not paid": "*: not paid", "invoice INV-00124 is not paid": "invoice * is not paid", "KeyError: 'SKU-123'": "KeyError: '*'",
		"user42 on mailers-3 has no photo17.jpg": "* on * has no *", "ada1@example.com": "*", "cus_NffrFeUfNV2Hib": "*", "status 4711 after 5s": "status * after *",
	} {
		assert.Equal(t, want, pattern(reason))
	}
}

func TestSnoozedJobsHaveAPatternOfTheirOwn(t *testing.T) {
	for _, earlier := range []string{"", "smtp: refused"} {
		assert.Equal(t, job.SnoozedPattern, (&job.Info{State: job.Delayed, Detail: job.Snoozed, Reason: earlier}).Pattern())
	}
}

func TestAFilterSelectsByEveryField(t *testing.T) {
	dead := job.Info{ID: "mail-1", State: job.Dead, Reason: "connect timeout after 3s", Failures: []job.Failure{{Time: time.Unix(1, 0)}, {Time: time.Unix(3, 0)}}}
	for filter, want := range map[job.Filter]bool{
		{}: true,
		{State: job.Dead, Prefix: "mail-", Reason: "timeout"}: true,
		{Pattern: "connect timeout after *"}:                  true,
		{Pattern: "timeout after *"}:                          false,
		{Reason: "Timeout"}:                                   false,
		{State: job.Delayed}:                                  false,
		{Until: time.Unix(3, 0)}:                              true,
		{Until: time.Unix(2, 0)}:                              false,
		{Prefix: "ail"}:                                       false,
	} {
		assert.Equal(t, want, filter.Matches(&dead), "%+v", filter)
	}
	assert.False(t, (&job.Filter{Pattern: job.NoReason}).Matches(&job.Info{State: job.Waiting}))
}
