package outbox

import (
	"fmt"
	"slices"

	"github.com/workpull/operator/internal/joboption"
)

// The columns that the relay treats in a way of their own.
const (
	idColumn       = "id"
	bodyColumn     = "body"
	typeColumn     = "content_type"
	headersColumn  = "headers"
	priorityColumn = "priority"
	groupColumn    = "group_name"
	createdColumn  = "created_at"
	errorColumn    = "relay_error"
	// keyColumn is the primary key of the usual definition. The relay does not read it.
	keyColumn = "seq"
)

// column describes a column that the relay knows.
type column struct {
	name string
	// types are the allowed ones, with the usual one first. "text" includes varchar. Nil allows all.
	types []string
	// option is the column's field in a batch line, if it is a job option.
	option string
}

var (
	integers = []string{"integer", "smallint", "bigint"}
	text     = []string{"text"}
	instant  = []string{"timestamp with time zone"} // without a zone, a job could run hours early
)

// jobColumns make up the job.
var jobColumns = []column{
	{name: idColumn},
	{name: bodyColumn, types: []string{"json", "jsonb", "text", "bytea"}},
	{name: typeColumn, types: text},
	{name: headersColumn, types: []string{"jsonb", "json", "text"}},
	{name: priorityColumn, types: text, option: joboption.Priority().Field},
	{name: groupColumn, types: slices.Concat(text, integers, []string{"uuid"}), option: joboption.Group().Field},
	{name: "run_at", types: instant, option: joboption.RunAt().Field},
	{name: "deadline", types: instant, option: joboption.Deadline().Field},
	{name: "max_attempts", types: integers, option: joboption.MaxAttempts().Field},
	{name: "timeout", types: []string{"interval", "text"}, option: joboption.Timeout().Field},
}

var allColumns = append(slices.Clone(jobColumns), column{name: createdColumn}, column{name: errorColumn, types: text}, column{name: keyColumn})

// value returns the SQL for a column's value, as the producer reads it. It is text, except for a body of bytes.
func (c column) value(typ string) string {
	switch typ {
	case "bytea":
		if c.name == bodyColumn {
			return c.name
		}
	case instant[0]:
		return fmt.Sprintf("(pg_catalog.to_json(%s) #>> '{}')", c.name)
	case "interval":
		return fmt.Sprintf("(extract(epoch FROM %s)::text || 's')", c.name)
	}
	return c.name + "::text"
}

// contentTypes has the content type of a row without one, by the type of the body.
var contentTypes = map[string]string{"json": "application/json", "jsonb": "application/json", "text": "text/plain; charset=utf-8"}
