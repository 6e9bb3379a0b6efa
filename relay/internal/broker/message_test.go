package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/relay/internal/relay"
)

func TestHeadersSetTheIDTheTypeAndTheOptions(t *testing.T) {
	assert.Equal(t,
		relay.Message{ID: "own", ContentType: "text/csv", Options: map[string]string{"priority": "high", "group": "acme"}},
		NewMessage("id", "text/plain", nil, []Header{
			{"WORKPULL-ID", "own"}, {"content-type", "text/csv"}, {"Workpull-Priority", "low"}, {"workpull-priority", "high"}, {"Workpull-Group", "acme"},
		}))
	assert.Equal(t,
		relay.Message{ID: "id", ContentType: "text/plain"},
		NewMessage("id", "text/plain", nil, []Header{{"Workpull-Id", ""}, {"Content-Type", ""}, {"Workpull-Priority", ""}, {ReasonHeader, "too large"}}))
}

func TestOtherHeadersBecomeOnesThatHTTPCanCarry(t *testing.T) {
	for header, wanted := range map[Header]string{
		{"Tenant", "müller"}:           `{"tenant":"müller"}`,
		{"Workpull-Header-Lang", "en"}: `{"lang":"en"}`,
		{"cloudEvents:type", "a\tb"}:   `{"cloudevents-type":"a\tb"}`,
		{"größe", ""}:                  `{"gr--e":""}`,
		{"", "a"}:                      `{"-":"a"}`,
		{"trace", "a\nb\x7f"}:          `{"trace":"\"a\\nb\\u007f\""}`,
		{"bytes", "\xff\x00"}:          `{"bytes":"/wA="}`,
	} {
		assert.JSONEq(t, wanted, NewMessage("id", "", nil, []Header{header}).Header)
	}
}

func TestOnlyAJSONObjectOrArrayGetsAType(t *testing.T) {
	for body, wanted := range map[string]string{
		`{"a":1}`: "application/json", "\t\n[1]\n": "application/json", "": "", "7": "", `"a"`: "", "{a}": "", "[\"\xff\"]": "",
	} {
		assert.Equal(t, wanted, NewMessage("id", "", []byte(body), nil).ContentType, body)
	}
	assert.Equal(t, "text/plain", NewMessage("id", "text/plain", []byte("{}"), nil).ContentType)
}
