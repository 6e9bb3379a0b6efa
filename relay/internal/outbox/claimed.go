package outbox

import (
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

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
	place string // the ctid
	key   string // see rowKey
	group string
}

// read takes the result of table.claim.
func (c *claimed) read(rows pgx.Rows, t *table, largest int64) error {
	var r row
	var size int64
	columns := t.present()
	values := make([][]byte, len(columns))
	targets := []any{&r.place, &r.key, &r.group, &size}
	for i := range values {
		targets = append(targets, &values[i])
	}
	_, err := pgx.ForEachRow(rows, targets, func() error {
		m := relay.Message{ContentType: contentTypes[t.types[bodyColumn]]}
		for i, column := range columns {
			column.set(&m, values[i])
		}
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
func (c column) set(m *relay.Message, value []byte) {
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
	case m.Options == nil:
		m.Options = map[string]string{c.option: string(value)}
	default:
		m.Options[c.option] = string(value)
	}
}

// result sums up a batch whose rows were all decided, or found no room.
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
