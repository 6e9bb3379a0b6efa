package httpapi

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// fixedAnswer is a transport that gives one response.
type fixedAnswer http.Response

func (a *fixedAnswer) RoundTrip(*http.Request) (*http.Response, error) {
	return (*http.Response)(a), nil
}

// FuzzBatchAnswer checks that a job counts as accepted only with its own receipt, and that no line is forgotten.
func FuzzBatchAnswer(f *testing.F) {
	const first = `{"line":1,"status":202,"id":"a","state":"waiting"}` + "\n"
	f.Add(200, true, first+`{"line":2,"status":409,"error":"dead","id":"b","state":"dead"}`+"\n{}\n")
	f.Add(200, true, first+`{"line":2,"status":400,"error":"slow"}`+"\n"+`{"unreadFrom":2}`)
	f.Add(503, false, `{"error":"full","wanted":"patience"}`)
	f.Fuzz(func(t *testing.T, status int, inLines bool, body string) {
		response := fixedAnswer{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body))}
		if inLines {
			response.Header.Set("Content-Type", "application/x-ndjson")
		}
		c, sent := Client{URL: "http://producer.invalid", Transport: &response}, []Line{{ID: "a"}, {ID: "b"}}
		outcomes, err := c.sendBatch(t.Context(), &Batch{Lines: sent}, []int{0, 1})
		require.Equal(t, err == nil, len(outcomes) == len(sent))
		for i, o := range outcomes {
			require.Equal(t, i, o.Index)
			require.True(t, o.Problem != "" || o.ID == sent[i].ID)
		}
	})
}

func FuzzToken(f *testing.F) {
	f.Add("\ufeff# since May\r\n key \r\nother")
	f.Fuzz(func(t *testing.T, text string) {
		if token, err := parseToken("the token", text); err == nil {
			require.Contains(t, text, token)
			require.Regexp(t, `^[!-~]+$`, token, "it must fit into a header")
			require.LessOrEqual(t, len(token), maxToken)
		}
	})
}
