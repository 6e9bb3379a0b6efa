package intake

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// FuzzBatchLines compares the reader with a plain split, and each accepted line with encoding/json.
func FuzzBatchLines(f *testing.F) {
	f.Add(byteOrderMark+`{"id":7,"json":{"a":[1]},"runAt":"1h","maxAttempts":3,"group":"a"}`+"\r\n\n"+`{"base64":"-_8="}`, uint8(200))
	f.Add(`{"id":"a","text":"\ud83d\ude00","contentType":"text/csv","header":{"a":1,"b":"c"}}`, uint8(200))
	f.Add(`{"id":1, "json":{"a":["}\"\\",null]} ,"text":"\ud83d\ude00\ud83d","header":{"a":true}}`, uint8(200))
	f.Add("{\"json\":\n {\"json\":1}\n}\n"+strings.Repeat("x", 99)+"\n{}{}", uint8(40))
	f.Fuzz(func(t *testing.T, body string, limit uint8) {
		reader := lineReader{body: &stampedReader{}, from: bufio.NewReaderSize(strings.NewReader(body), 16), limit: 1 + int(limit), reserve: func() (reservation, error) { return reservation{}, nil }}
		for i, whole := range strings.SplitAfter(body, "\n") {
			text := strings.Trim(strings.TrimPrefix(whole, byteOrderMark), jsonSpace)
			if text == "" && len(whole) <= reader.limit {
				continue
			}
			line, err := reader.next()
			require.NoError(t, err)
			require.Equal(t, i+1, line.number)
			require.LessOrEqual(t, len(reader.line), reader.limit)
			otherFormat := checkFormat(line.text)
			p, refused := parseLine(line, job.Options{})
			if len(whole) > reader.limit {
				require.Equal(t, http.StatusRequestEntityTooLarge, refused.code)
				continue
			}
			require.Equal(t, text, string(line.text))
			if refused != nil {
				continue
			}
			require.Nil(t, otherFormat)
			var want struct {
				JSON         json.RawMessage
				Text, Base64 *string
			}
			require.NoError(t, json.Unmarshal(line.text, &want))
			if want.Text != nil {
				require.Equal(t, *want.Text, string(p.body))
			} else if want.Base64 == nil {
				require.Equal(t, string(want.JSON), string(p.body))
			}
			requireStorable(t, p.id, p.contentType, p.header, p.options)
		}
		_, err := reader.next()
		require.ErrorIs(t, err, io.EOF)
	})
}

// FuzzRequest gives what net/http accepts to the parsers of the path, the query and the headers.
func FuzzRequest(f *testing.F) {
	f.Add("//v1/./jobs?id=a%2Fb&wait=3s", "Content-Type: text/plain; a=\"b\"\nWorkpull-Header-To: ann\nTraceparent: 00-1\nTracestate: a=b")
	f.Add("/v1/jobs?id=a;b&ttl=1", "Idempotency-Key: \"a\"\nWorkpull-Run-At: 2026-01-31 09:00:00+01\nWorkpull-Deadline: 2h\nX-Workpull-Prio: 1")
	f.Add("/v1/jobs?reason=a+b&limit=5&until=2026-01-31T09:00:00Z", "Workpull-Timeout: 90s\nWorkpull-Priority: HIGH\nWorkpull-Group: ä")
	f.Add("/v1/jobs", "Content-Type: text/plain; name=\"\xe4\"")
	f.Fuzz(func(t *testing.T, target, header string) {
		require.Equal(t, []string{"v1", "jobs", target}, AppendSegments(nil, "/v1/jobs/"+url.PathEscape(target)))
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader("POST " + target + " HTTP/1.1\n" + header + "\n\n")))
		if err != nil {
			return
		}
		require.LessOrEqual(t, len(AppendSegments(nil, r.URL.EscapedPath())), strings.Count(r.URL.Path, "/")+1)
		notes, _ := jobInput.ignored(r)
		require.LessOrEqual(t, len(notes), maxWarnings+1)
		wait, _ := waitOf(r.URL)
		require.True(t, wait >= 0 && wait <= maxWait, wait)
		if filter, refused := parseFilter(r, nil); refused == nil {
			query := r.URL.Query()
			query.Del("after") // it may be empty
			filter.After = ""
			require.Equal(t, len(query) == 0, filter == job.Filter{}, "only an empty query selects all jobs")
		}
		id, _, _ := jobID(r)
		if options, refused := optionsOf(r.Header); refused == nil {
			requireStorable(t, id, r.Header.Get("Content-Type"), r.Header, options)
		}
	})
}

// requireStorable checks that what the intake accepts can be encoded for a queue.
func requireStorable(t *testing.T, id, kind string, header http.Header, options job.Options) {
	t.Helper()
	require.True(t, utf8.ValidString(id) && utf8.RuneCountInString(id) <= maxIDLength, id)
	stored, err := joboption.Encode(options)
	require.NoError(t, err)
	loaded, err := joboption.Decode(stored)
	require.NoError(t, err)
	require.Equal(t, options, loaded)
	if payload, refused := payloadFromHeaders(kind, header, options); refused == nil {
		_, err := proto.Marshal(payload)
		require.NoError(t, err)
	}
}
