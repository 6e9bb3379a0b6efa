package producer

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/producer/internal/intake"
)

func TestFilesOfBatches(t *testing.T) {
	t.Parallel()
	p, r := ready(t, nil)
	worker := spawnRecorder(t, p, r)
	const a, b = `{"text":"a"}`, `{"text":"b"}`

	t.Run("accepted", func(t *testing.T) {
		for name, file := range map[string]string{
			"CRLF": a + "\r\n" + b + "\r\n", "no final newline": a + "\n" + b, "blank lines": "\n" + a + "\n \t\r\n" + b + "\n\n",
			"byte-order marks": byteOrderMark + a + "\n" + byteOrderMark + b, "indented": "  " + a + " \n\t" + b,
		} {
			got := r.batch(t, file)
			require.Equal(t, 200, got.code, name)
			require.Equal(t, intake.BatchTotals{Accepted: 2}, got.totals, name)
		}
	})

	t.Run("reaches the handler", func(t *testing.T) {
		const text, value = "text/plain; charset=utf-8", `{"n": 12345678901234567890123, "n":1.0,"s":"<\u00e9\"}\\", "a":[{}]}`
		for _, test := range []struct {
			line, id, body, kind string
			header               map[string]string
		}{
			{`{ "id" : "bytes" , "json" : ` + value + ` }`, "bytes", value, "application/json", nil},
			{`{"json":1e400,"id":12345678901234567890123}`, "12345678901234567890123", "1e400", "application/json", nil},
			{`{"id":"null","json":null}`, "null", "null", "application/json", nil},
			{`{"id":"unset","json":null,"text":"","base64":null,"contentType":null,"header":null}`, "unset", "", text, nil},
			{`{"\u0069d":"é","text":"a\n\ud83d\ude00\ufffd\\ud83d"}`, "é", "a\n😀\ufffd\\ud83d", text, nil},
			{`{"id":"standard","base64":"+/8=\n","contentType":"image/png"}`, "standard", "\xfb\xff", "image/png", nil},
			{`{"id":"php","text":"","header":[ ]}`, "php", "", text, nil},
			{`{"id":"url","base64":"-_8"}`, "url", "\xfb\xff", "", nil},
			{`{"id":"header","text":"","header":{"Reply-To":" é\tx ","n":1.50,"b":true}}`, "header", "", text, map[string]string{"reply-to": "é\tx", "n": "1.50", "b": "true"}},
		} {
			got := r.batch(t, test.line)
			require.Equal(t, 200, got.code, got.body)
			job := worker.job(t, test.id)
			require.Equal(t, test.body, string(job.GetBody()))
			require.Equal(t, test.kind, job.GetContentType())
			require.Equal(t, test.header, job.GetHeader())
		}
	})

	t.Run("trace context", func(t *testing.T) {
		file := `{"id":"traced","text":""}` + "\n" + `{"id":"own","text":"","header":{"traceparent":"of-the-line"}}`
		r.call(t, "POST", "/v1/batch", file, "Traceparent", "of-the-request")
		require.Equal(t, "of-the-request", worker.job(t, "traced").GetTraceParent())
		require.Equal(t, "of-the-line", worker.job(t, "own").GetTraceParent())
	})

	t.Run("refused as a whole", func(t *testing.T) {
		for _, test := range []struct {
			file   string
			header []string
			code   int
			want   string
		}{
			{"", nil, 400, "empty"},
			{byteOrderMark + "\r\n \n", nil, 400, "empty"},
			{"\xff\xfe{\x00}\x00\r\x00\n\x00", nil, 400, "UTF-16"},
			{"\x00{\x00}", nil, 400, "UTF-16"},
			{"[" + a + "," + b + "]", nil, 400, "jq -c '.[]'"},
			{"[\n" + a + ",\n" + b + "\n]", nil, 400, "JSON array"},
			{"{\r\n\"json\":\n" + a + "\n}", nil, 400, "pretty-printed"},
			{`[{"to":"ann"}]`, nil, 400, "jq -c '.[] | {json: .}'"},
			{"PK\x03\x04", nil, 415, "workbook"},
			{"\xd0\xcf\x11\xe0", nil, 415, "saved as CSV"},
			{"\x1f\x8b\x08", nil, 415, "compressed"},
			{a, []string{"Content-Encoding", "gzip"}, 415, "gzip"},
			{a, []string{"Content-Type", "multipart/form-data; boundary=x"}, 415, "--data-binary"},
			{a, []string{IDHeader, "a"}, 400, "in each line"},
			{a, []string{FieldPrefix + "A", "a"}, 400, "in each line"},
		} {
			got := r.call(t, "POST", "/v1/batch", test.file, test.header...)
			require.Equal(t, test.code, got.code, test.want)
			require.Contains(t, got.body, test.want)
		}
		require.Equal(t, 400, r.call(t, "POST", "/v1/batch?id=a", a).code)
		require.Equal(t, "POST", r.call(t, "GET", "/v1/batch", "").header.Get("Allow"))
	})

	t.Run("refused line", func(t *testing.T) {
		for _, test := range [][2]string{
			{a + b, "curl -d removes line breaks"},
			{a + "\r" + b, "a line feed after each object"},
			{a + ",", "not even a comma"},
			{`{"id":"a",`, "cut off"},
			{`{'text':'a'}`, "not JSON: invalid character '\\'' looking for beginning of object key string, at byte 2"},
			{"jobs.ndjson", `it begins with "jobs.ndjson"`},
			{"id,to", "looks like CSV"},
			{`"id";"to"`, "kubectl workpull submit"},
			{`{"text":"","header":[[]]}`, `"header" is an array`},
			{`[1]`, "an array, not an object"},
			{`{"to":"ann"}`, `unknown field "to"; only the fields "id", "contentType", "header", "timeout", "runAt", "startBy", "deadline", "maxAttempts", "priority", "group", "lane", "uniqueKey", "tag", "after", and the payload in`},
			{`{"text":"a","delay":"1h"}`, `unknown field "delay"`},
			{`{"ID":"a","text":"a"}`, `unknown field "ID"`},
			{`{"text":"a","text":"b"}`, `"text" appears twice`},
			{`{"text":"a","base64":""}`, `both "text" and "base64"`},
			{`{"text":{}}`, `"text" is an object`},
			{"{\"json\":\"caf\xe9\"}", "not UTF-8"},
			{`{"text":"\ud83d"}`, "surrogate"},
			{`{"id":"\ude00\ud83d","text":""}`, "surrogate"},
			{`{"id":null,"text":""}`, "the id is null"},
			{`{"id":1e21,"text":""}`, "the id is 1e21"},
			{`{"id":"","text":""}`, "the id is blank"},
			{`{"id":" a","text":""}`, "begins or ends with a space"},
			{`{"id":"a ","text":""}`, "begins or ends with a space"},
			{`{"id":"workpull:1","text":""}`, "reserved"},
			{`{"base64":"a!"}`, `"base64" is invalid`},
			{`{"text":"","contentType":"text/plain\n"}`, `control character '\n'`},
			{`{"text":"","header":{"a":"x\r\nHost: y"}}`, `the header "a" has the control character '\r'`},
			{`{"text":"","header":{"a":"\u0000"}}`, `control character '\x00'`},
			{`{"text":"","header":{"a b":"x"}}`, `name "a b" is invalid`},
			{`{"text":"","header":{"a":"x","A":"y"}}`, "appears twice"},
			{`{"text":"","header":{"a":["x"]}}`, "is an array"},
			{`{"text":"","header":"a: x"}`, `"header" is a string`},
		} {
			got := r.batch(t, test[0]+"\n"+a)
			require.Equal(t, []int{400, 202}, got.statuses(), test[0])
			require.Equal(t, 422, got.code)
			require.Contains(t, got.lines[0].Error+"; "+got.lines[0].Wanted, test[1])
		}
	})

	t.Run("a file without a valid line gets a short answer", func(t *testing.T) {
		const row, export = "7,ann\n", `{"id":7,"to":"ann"}` + "\n"
		short := intake.BatchTotals{Refused: 11, UnreadFrom: 11}
		for name, test := range map[string]struct {
			file string
			want intake.BatchTotals
		}{
			"few rows":         {strings.Repeat(row, 11), intake.BatchTotals{Refused: 11}},
			"more rows":        {strings.Repeat(row, 12), short},
			"too many rows":    {strings.Repeat(row, maxBatchLines+1), short},
			"a job at the end": {strings.Repeat(row, clientLines) + a, intake.BatchTotals{Accepted: 1, Refused: clientLines}},
			"a client's batch": {strings.Repeat(export, clientLines), intake.BatchTotals{Refused: clientLines}},
			"an export":        {strings.Repeat(export, clientLines+1), short},
		} {
			got := r.batch(t, test.file)
			require.Equal(t, 422, got.code, name)
			require.Equal(t, test.want, got.totals, name)
			require.Len(t, got.lines, test.want.Accepted+test.want.Refused, name)
		}
	})

	t.Run("a nested object on a line of its own is no job", func(t *testing.T) {
		got := r.batch(t, strings.Join([]string{`{"id":"wrapped",`, `  "json":`, "    " + a, "}", b}, "\n"))
		require.Equal(t, []int{400, 400, 400, 400, 202}, got.statuses())
		require.Contains(t, got.lines[2].Wanted, "jq -c .")
	})

	t.Run("an object with several lines is no job", func(t *testing.T) {
		for _, lines := range [][]string{
			{`{"id":"q",`, `"json":`, `{"text":"inner"}`, `}`},
			{`{"json":[`, a + ",", a, `]}`},
			{`{"header":{"a":"}\""}`, `,"json":`, a, `}`},
			{`{"json"`, `:`, a, `}`},
			{`{"json":[`, " " + a, " " + a, `]}`},
			{`{"id":"cut off","json":{"a":1`},
			{`{"id":"cut off","text":"{[:`},
		} {
			object, refused := strings.Join(lines, "\n")+"\n", slices.Repeat([]int{400}, len(lines))
			got := r.batch(t, object+b+"\n"+object+b)
			require.Equal(t, slices.Repeat(append(refused, 202), 2), got.statuses(), object)
		}
	})
}
