package outbox

import (
	"fmt"
	"strings"
)

// attribute is a column as the database describes it.
type attribute struct {
	Name string // quoted for SQL
	// Type is that of the values. A domain counts as its base type, and each type of string as text.
	Type   string
	Labels []string // of an enum, quoted for SQL
	Length int      // of a varchar or char, in characters; 0 without a limit
}

// attributesQuery returns the attributes of a table.
const attributesQuery = `
WITH RECURSIVE typed AS (
	SELECT attname, atttypid, atttypmod FROM pg_catalog.pg_attribute WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped
	UNION ALL
	SELECT attname, typbasetype, typtypmod FROM typed JOIN pg_catalog.pg_type t ON t.oid = atttypid WHERE typtype = 'd')
SELECT pg_catalog.quote_ident(attname),
	CASE typcategory WHEN 'S' THEN 'text' WHEN 'E' THEN 'enum' ELSE pg_catalog.format_type(t.oid, NULL) END,
	ARRAY(SELECT pg_catalog.quote_literal(enumlabel) FROM pg_catalog.pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder),
	CASE typcategory WHEN 'S' THEN greatest(atttypmod - 4, 0) ELSE 0 END
FROM typed JOIN pg_catalog.pg_type t ON t.oid = atttypid WHERE typtype <> 'd' ORDER BY attname`

// shapeQuery returns a text that changes with the names and the types of a table's columns.
const shapeQuery = `
SELECT coalesce(pg_catalog.array_agg((attname, atttypid, atttypmod) ORDER BY attnum)::text, '')
FROM pg_catalog.pg_attribute WHERE attrelid = $1::regclass AND attnum > 0 AND NOT attisdropped`

// fold returns what the spellings of a name have in common, such as those of run_at and "runAt".
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`"_- `, r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// text returns the SQL for the column's value, as the producer reads it.
func (a attribute) text() string {
	switch a.Type {
	case zonedTime, localTime, "date":
		return fmt.Sprintf("(pg_catalog.to_json(%s) #>> '{}')", a.Name)
	case "interval":
		return fmt.Sprintf("(extract(epoch FROM %s)::text || 's')", a.Name)
	}
	return a.Name + "::text"
}

// indexable returns SQL for the column that an index may cast to text. PostgreSQL refuses that cast for an enum.
func (a attribute) indexable() string {
	if a.Type != "enum" {
		return a.Name
	}
	if len(a.Labels) == 0 {
		return "NULL::text"
	}
	var cases strings.Builder
	for _, label := range a.Labels {
		fmt.Fprintf(&cases, " WHEN %[1]s THEN %[1]s", label)
	}
	// A domain over an enum has no operator =, and coalesce gives it the base type.
	return fmt.Sprintf("(CASE coalesce(%s, NULL)%s END)", a.Name, &cases)
}
