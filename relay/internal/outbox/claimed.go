package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/relay"
)

// claimed is a batch of locked rows, with the message of each.
type claimed struct {
	rows     []row
	messages []relay.Message
	bytes    int64
}

// row says where a message is in the table.
type row struct {
	place       string // the ctid
	key         string // see rowKey
	predecessor string // see table.predecessor
	group       string
}

// read takes the result of table.claim.
func (c *claimed) read(rows pgx.Rows, t *table, largest int64) error {
	var r row
	var size int64
	var localNow, kind string
	var finished bool
	columns := t.present()
	values := make([][]byte, len(columns)+len(t.times))
	targets := []any{&r.place, &r.key, &r.predecessor, &r.group, &size, &localNow, &kind, &finished}
	for i := range values {
		targets = append(targets, &values[i])
	}
	_, err := pgx.ForEachRow(rows, targets, func() error {
		if finished {
			return t.historyError()
		}
		m := relay.Message{ContentType: contentTypes[t.columns[bodyColumn].Type], RowKind: kind}
		for i, column := range columns {
			column.set(&m, t.columns[column.name].Name, values[i])
		}
		setHeaderOptions(&m)
		schedule(&m, t.times, values[len(columns):], localNow, time.Now())
		if size > relay.MaxMessageBytes {
			m.Flaw = fmt.Errorf("the row has %d bytes; wanted at most the Producer's maxJobBytes, which cannot exceed 15 MiB", size)
		} else if size > largest {
			m.Flaw = fmt.Errorf("the row has %d bytes; wanted at most %d, or a higher memory limit for the relay", size, largest)
		} else if m.ID == "" {
			m.Flaw = errors.New("the row has no id, so its job could be created twice; wanted a unique text such as mail-7")
		}
		c.rows, c.messages, c.bytes = append(c.rows, r), append(c.messages, m), c.bytes+size
		return nil
	})
	return err
}

// set puts a column's value into a message. An empty value counts as NULL, because some frameworks write it for one.
// An invalid option is left out unless the table has the usual name for it, because the column may mean something else.
func (c column) set(m *relay.Message, name string, value []byte) {
	switch {
	case len(value) == 0:
	case c.name == idColumn:
		m.ID = string(value)
	case c.name == bodyColumn:
		m.Body = value
	case c.name == typeColumn:
		m.ContentType = string(value)
	case c.name == headersColumn:
		m.Header = string(value)
	case name == c.name || c.allows(string(value)):
		m.SetOption(c.option.Field, string(value))
	default:
		m.Warn("the column %s has %.64q, which is left out; wanted %s", name, value, c.option.Wanted)
	}
}

// setHeaderOptions takes the options that no column has set from a row's headers, where a broker's message would have them.
func setHeaderOptions(m *relay.Message) {
	if !strings.Contains(strings.ToLower(m.Header), "workpull-") {
		return
	}
	var headers map[string]any
	decoder := json.NewDecoder(strings.NewReader(m.Header))
	if decoder.UseNumber(); decoder.Decode(&headers) != nil {
		return
	}
	for name, value := range headers {
		for _, option := range joboption.All() {
			if value != nil && value != "" && m.Options[option.Field] == "" && strings.EqualFold(name, option.Header) {
				m.SetOption(option.Field, fmt.Sprint(value))
			}
		}
	}
}

func (c column) allows(value string) bool {
	_, valid := c.option.Parse(job.Options{}, value, time.Now())
	return valid
}

// submit submits the rows that follow their predecessors in the batch. The others are kept, because another relay has an
// older row with their unique key, or that row has another priority or group.
func (c *claimed) submit(ctx context.Context, to *relay.Producer) ([]relay.Outcome, error) {
	var messages []relay.Message
	offered := map[string]int{} // the index in messages, by the key of the row
	for i, r := range c.rows {
		if _, follows := offered[r.predecessor]; follows || r.predecessor == "" {
			offered[r.key], messages = len(messages), append(messages, c.messages[i])
		}
	}
	answers, err := to.Submit(ctx, messages)
	outcomes := make([]relay.Outcome, len(c.rows))
	for i, r := range c.rows {
		if at, ok := offered[r.key]; ok {
			outcomes[i] = answers[at]
		}
	}
	return outcomes, err
}

// result sums up a batch whose rows were all decided, or must wait for room or for a predecessor.
func (c *claimed) result(outcomes []relay.Outcome) batchResult {
	b := batchResult{rows: len(c.rows), cut: c.bytes >= maxBytes}
	for i, o := range outcomes {
		if !b.full {
			b.group, b.full = c.rows[i].group, o.Verdict == relay.Keep
		}
		if o.Verdict != relay.Keep {
			b.settled++
		}
	}
	return b
}
