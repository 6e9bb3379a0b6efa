package relay

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAContentTypeKeepsItsValidPart(t *testing.T) {
	for given, wanted := range map[string]string{
		"Text/CSV;charset=UTF-8":                  "Text/CSV;charset=UTF-8",
		"text/csv;utf-8;a=1;a=2":                  "text/csv; a=1",
		"multipart/mixed; boundary=--=_1":         `multipart/mixed; boundary="--=_1"`,
		"text/csv, text/plain":                    "text/csv",
		"text/csv\n":                              "text/csv",
		"text/csv; a=" + strings.Repeat("x", 300): "text/csv",
		"not a type; a=1":                         "application/json",
		"\xff":                                    "application/json",
	} {
		m := Message{ContentType: given, Body: []byte("{}")}
		m.mend()
		assert.Equal(t, wanted, m.ContentType)
		assert.Equal(t, given != wanted, len(m.Warnings) > 0, given)
	}
}

func TestHeadersAreMended(t *testing.T) {
	for _, c := range []struct {
		given, wanted string
		warnings      int
	}{
		{`{"A": "<", "n": 1.50, "b": true}`, `{"a":"<","b":"true","n":"1.50"}`, 0},
		{`"{\"kind\": \"mail\"}"`, `{"kind":"mail"}`, 0},
		{`{"a": null, "b": {"c": null}}`, `{"b":"{\"c\":null}"}`, 2},
		{`{"a": "1", "A": "2"}`, `{"a":"2"}`, 1},
		{`{"a": "\ud83d"}`, "{\"a\":\"\uFFFD\"}", 0},
		{"null", "", 0},
		{`["a"]`, "", 1},
		{"{'a': 1}", "", 1},
	} {
		m := Message{Header: c.given}
		m.mend()
		require.NoError(t, m.Flaw)
		assert.Equal(t, c.wanted, m.Header)
		assert.Len(t, m.Warnings, c.warnings, c.given)
	}
}

func FuzzMetadata(f *testing.F) {
	f.Add("text/csv;utf-8;a=b c", `{"a b": null, "c": [1], "d": "\n"}`)
	f.Add(";", `"{}"`)
	f.Fuzz(func(t *testing.T, contentType, header string) {
		m := Message{ID: "a", ContentType: contentType, Header: header}
		line, err := m.line()
		if err != nil {
			require.ErrorContains(t, err, "kind")
			return
		}
		var sent struct{ Header map[string]string }
		require.NoError(t, json.Unmarshal(line.Text, &sent))
		m.Warnings = nil
		m.mend()
		require.Empty(t, m.Warnings, "a mended message needs no further change")
	})
}
