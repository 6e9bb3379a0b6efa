package rawjson

import (
	"bytes"
	"encoding/json"
	"reflect"
	"testing"
)

// FuzzMembers compares the members with those that encoding/json finds.
func FuzzMembers(f *testing.F) {
	f.Add([]byte(`{"id":1, "json":{"a":["}\"\\",null]} ,"text" : "\ud83d\ude00\ud83d","header":{"a":true},"\u0069d":2}`))
	f.Add([]byte(`{ }`))
	f.Add([]byte(`[{"a":1}]`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if Valid(text) != json.Valid(text) {
			t.Fatalf("Valid answers %t", Valid(text))
		}
		if text = bytes.Trim(bytes.ToValidUTF8(text, nil), Space); !json.Valid(text) {
			return
		}
		want, values, texts := map[string]json.RawMessage{}, map[string]json.RawMessage{}, map[string]json.RawMessage{}
		if text[0] == '{' {
			if err := json.Unmarshal(text, &want); err != nil {
				t.Fatal(err)
			}
		}
		for m := range Members(text) {
			values[m.Name] = m.Value
			if s := ""; m.Value[0] == '"' && (json.Unmarshal(m.Value, &s) != nil || Unquote(m.Value) != s) {
				t.Errorf("got the string %q, want %q", Unquote(m.Value), s)
			}
			if err := json.Unmarshal([]byte("{"+string(m.Text)+"}"), &texts); err != nil {
				t.Fatal(err)
			}
		}
		if !reflect.DeepEqual(values, want) || !reflect.DeepEqual(texts, want) {
			t.Errorf("got the values %q and the texts %q, want %q", values, texts, want)
		}
	})
}
