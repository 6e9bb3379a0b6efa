package outbox

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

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
	laneColumn     = "lane"
	runAtColumn    = "run_at"
	createdColumn  = "created_at"
	errorColumn    = "relay_error"
	// These have a prefix, because applications have columns unique_key, tag and after for purposes of their own.
	uniqueKeyColumn = ownPrefix + "unique_key"
	tagColumn       = ownPrefix + "tag"
	afterColumn     = ownPrefix + "after"
	// keyColumn is the primary key of the usual definition. The relay does not read it.
	keyColumn = "seq"
)

// ownPrefix begins the name of a column that has no shorter spelling.
const ownPrefix = "workpull_"

// kindName matches the folded names of columns that usually say what work a body is for.
var kindName = regexp.MustCompile(`^(kind|type|name|(event|job|task|message|aggregate|queue|topic|handler|worker)(kind|type|name|class)` +
	`|event|job|task|queue|topic|handler|action|command|operation|channel|destination|routingkey)$`)

// column describes a column that the relay knows.
type column struct {
	name string
	// types are the allowed ones, with the usual one first. "text" includes varchar. Nil allows all.
	types []string
	// option is set if the column is a job option.
	option joboption.Option
}

const zonedTime, localTime = "timestamp with time zone", "timestamp without time zone"

var (
	integers = []string{"integer", "smallint", "bigint"}
	text     = []string{"text", "enum"}
	names    = slices.Concat(text, integers, []string{"uuid"})
	instant  = []string{zonedTime} // without a zone, a job could run hours early
)

// jobColumns make up the job.
var jobColumns = []column{
	{name: idColumn},
	{name: bodyColumn, types: []string{"json", "jsonb", "text", "bytea"}},
	{name: typeColumn, types: text},
	{name: headersColumn, types: []string{"jsonb", "json", "text"}},
	{name: priorityColumn, types: text, option: joboption.Priority()},
	{name: groupColumn, types: names, option: joboption.Group()},
	{name: runAtColumn, types: instant, option: joboption.RunAt()},
	{name: ownPrefix + "start_by", types: instant, option: joboption.StartBy()},
	{name: "deadline", types: instant, option: joboption.Deadline()},
	{name: "max_attempts", types: integers, option: joboption.MaxAttempts()},
	{name: "timeout", types: []string{"interval", "text"}, option: joboption.Timeout()},
	{name: laneColumn, types: text, option: joboption.Lane()},
	{name: uniqueKeyColumn, types: names, option: joboption.UniqueKey()},
	{name: tagColumn, types: names, option: joboption.Tag()},
	{name: afterColumn, types: names, option: joboption.After()},
}

var allColumns = append(slices.Clone(jobColumns), column{name: createdColumn}, column{name: errorColumn, types: []string{"text"}}, column{name: keyColumn})

// find returns the attribute that has the column's name. Without one, it returns those that spell the name in another way,
// or have the name of the column's field in a batch line, unless the column has ownPrefix. The other spellings of run_at are each a timeColumn.
func (c column) find(attributes []attribute) (found []attribute) {
	for _, a := range attributes {
		switch name := fold(a.Name); {
		case a.Name == c.name:
			return []attribute{a}
		case c.name == runAtColumn, name == "":
		case name == fold(c.name), name == fold(c.option.Field) && !strings.HasPrefix(c.name, ownPrefix), c.name == headersColumn && name == "header" && a.Type != "text":
			found = append(found, a)
		}
	}
	return found
}

// check returns an error unless the result of find is one attribute that the relay can use.
func (c column) check(found []attribute, table string) error {
	switch {
	case len(found) == 0:
		return fmt.Errorf("the table %s has no column %s; wanted at least the columns id and body", table, c.name)
	case len(found) > 1:
		return fmt.Errorf("the columns %s and %s of %s could both be %s; wanted one with exactly that name", found[0].Name, found[1].Name, table, c.name)
	case c.types != nil && !slices.Contains(c.types, found[0].Type):
		return fmt.Errorf("the column %s of %s has the type %s; wanted %s", found[0].Name, table, found[0].Type, strings.Join(c.types, " or "))
	}
	return nil
}

// value returns the SQL for a column's value. It is text, except for a body of bytes.
func (c column) value(a attribute) string {
	switch {
	case c.name == bodyColumn && a.Type == "bytea":
		return a.Name
	case c.name == idColumn && a.isLocal():
		return a.Name + "::text"
	}
	return a.text()
}

// contentTypes has the content type of a row without one, by the type of the body.
var contentTypes = map[string]string{"json": "application/json", "jsonb": "application/json", "text": "text/plain; charset=utf-8"}
