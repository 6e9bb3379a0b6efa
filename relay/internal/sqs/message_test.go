package sqs

import (
	"fmt"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/relay/internal/broker"
)

type attributeMap = map[string]types.MessageAttributeValue

func text(value string) types.MessageAttributeValue {
	return types.MessageAttributeValue{DataType: new("String"), StringValue: &value}
}

func TestAttributesBecomeHeadersAndOptions(t *testing.T) {
	e := envelopeOf(&types.Message{
		MessageId: new("m-1"), Attributes: map[string]string{"MessageGroupId": "acme", "AWSTraceHeader": "Root=1-2-3", "SenderId": "AIDA"},
		MessageAttributes: attributeMap{
			"Language": text("en"), "contentType": text("text/csv"), "Workpull-Priority": text("high"), broker.ReasonHeader: text("old"),
			"pages": {DataType: new("Number.int"), StringValue: new("7")}, "hash": {DataType: new("Binary"), BinaryValue: []byte("abc")},
		},
	})
	m := e.message([]byte("a,b"))
	assert.Equal(t, "m-1", m.ID)
	assert.Equal(t, "text/csv", m.ContentType)
	assert.Equal(t, map[string]string{"priority": "high", "group": "acme"}, m.Options)
	assert.JSONEq(t, `{"language":"en","pages":"7","hash":"YWJj","sqs-message-group-id":"acme","sqs-trace-header":"Root=1-2-3"}`, m.Header)

	e.attributes["Content-Type"], e.attributes["Workpull-Id"] = text("text/plain"), text("invoice-7")
	m = e.message([]byte("a,b"))
	assert.Equal(t, "text/plain", m.ContentType)
	assert.Equal(t, "invoice-7", m.ID)
}

func TestMessageGroupIdIsTheDefaultGroup(t *testing.T) {
	for name, test := range map[string]struct {
		e    envelope
		want string
	}{
		"no group":           {envelope{}, ""},
		"only the id":        {envelope{group: "acme"}, "acme"},
		"an attribute":       {envelope{group: "acme", attributes: attributeMap{"workpull-group": text("sales")}}, "sales"},
		"an empty attribute": {envelope{group: "acme", attributes: attributeMap{"Workpull-Group": text("")}}, "acme"},
	} {
		assert.Equal(t, test.want, test.e.message(nil).Options["group"], name)
	}
}

func TestANotificationOfSNSPassesUnchanged(t *testing.T) {
	const body = `{"Type": "Notification", "MessageId": "other", "Message": "{}", "MessageAttributes": {"a": {"Type": "String", "Value": "b"}}}`
	m := (&envelope{id: "m-1"}).message([]byte(body))
	assert.Equal(t, []string{"m-1", body, "application/json", ""}, []string{m.ID, string(m.Body), m.ContentType, m.Header})
}

func TestACopyHasOnlyWhatSQSAccepts(t *testing.T) {
	received := types.MessageAttributeValue{DataType: new("Binary.gif"), BinaryValue: []byte{0}, StringListValues: []string{}, BinaryListValues: [][]byte{}}
	e := envelope{group: "acme", trace: "Root=1-2-3", attributes: attributeMap{"logo": received, broker.ReasonHeader: text("old")}}
	copied := e.copy([]byte("body"), "a \x00 and a \xff")
	assert.Equal(t, attributeMap{
		"logo": {DataType: new("Binary.gif"), BinaryValue: []byte{0}}, broker.ReasonHeader: text("a \ufffd and a \ufffd"),
	}, copied.MessageAttributes)
	assert.Equal(t, "acme", *copied.MessageGroupId)
	assert.Equal(t, "Root=1-2-3", *copied.MessageSystemAttributes["AWSTraceHeader"].StringValue)

	e = envelope{attributes: attributeMap{}}
	assert.Nil(t, e.copy([]byte("body"), "").MessageAttributes)
	for i := range maxAttributes {
		assert.Contains(t, e.copy([]byte("body"), "why").MessageAttributes, broker.ReasonHeader)
		e.attributes[fmt.Sprint("a", i)] = text("b")
	}
	assert.Equal(t, e.attributes, e.copy([]byte("body"), "why").MessageAttributes)
}

func TestHiddenMessagesAreCountedOnceAndForgotten(t *testing.T) {
	h, now := newHidden(), time.Now()
	for _, id := range []string{"a", "a", "b", "c"} {
		h.add(id, now)
	}
	h.forget("c")
	h.add("b", now.Add(hideTime))
	assert.EqualValues(t, 2, h.count(now.Add(hideTime)))
	assert.EqualValues(t, 1, h.count(now.Add(2*hideTime)))
	for i := range relaystatus.MaxCount + 1 {
		h.add(fmt.Sprint(i), now)
	}
	assert.EqualValues(t, relaystatus.MaxCount, h.count(now))
}
