package outbox

import (
	"fmt"

	"github.com/workpull/operator/job"
)

// Priorities, groups and several relays all reorder rows. The SQL here keeps the order that a unique key or a join needs.
// It can rely on the table alone, because a row stays visible until its job is stored. It calls the examined row this.

func (t *table) ordersKeys() bool { return t.has(uniqueKeyColumn) && t.has(createdColumn) }

func (t *table) ordersJoins() bool { return t.has(tagColumn) && t.has(afterColumn) }

// nameIn is the SQL for a key or a tag as the producer reads it. It is cut, because an index refuses long values. The
// qualifier is "this." or empty.
func (t *table) nameIn(qualifier, column string) string {
	a := t.columns[column]
	a.Name = qualifier + a.Name
	return fmt.Sprintf(`(left(btrim(%s::text), %d) COLLATE "C")`, a.indexable(), job.MaxKeyBytes)
}

// withValue returns the end of a query for the rows that have a key or a tag.
func (t *table) withValue(column, value string) string {
	return fmt.Sprintf("FROM %s WHERE %s IS NOT NULL AND %s = %s", t.name, t.columns[column].Name, t.nameIn("", column), value)
}

// tagHasLeft is the condition for a row that waits for no row of the table. A row that is set aside counts, because the join
// would run without its job. A row that waits for its own tag passes, so that the producer refuses it.
func (t *table) tagHasLeft() string {
	if !t.ordersJoins() {
		return "true"
	}
	after := t.nameIn("this.", afterColumn)
	return fmt.Sprintf("CASE WHEN coalesce(%[1]s, '') IN ('', %[2]s) THEN true ELSE (SELECT 1 %[3]s LIMIT 1) IS NULL END",
		after, t.nameIn("this.", tagColumn), t.withValue(tagColumn, after))
}

// ofKey is the SQL for a value of the oldest or the newest among the older rows with the unique key of this one.
// It is NULL if there is none.
func (t *table) ofKey(value, direction string) string {
	key, created := t.nameIn("this.", uniqueKeyColumn), t.columns[createdColumn].Name
	return fmt.Sprintf("CASE WHEN %s <> '' THEN (SELECT %s %s AND %s AND %[5]s < this.%[5]s ORDER BY %[5]s %s LIMIT 1) END",
		key, value, t.withValue(uniqueKeyColumn, key), t.eligible(), created, direction)
}

// predecessor is the SQL for the rowKey of the newest older row with the same unique key, or for an empty text. A row may be
// submitted only after its predecessor, which may be in the same batch.
func (t *table) predecessor() string {
	if !t.ordersKeys() {
		return "''::text"
	}
	return fmt.Sprintf("coalesce(%s, '')", t.ofKey(rowKey, "DESC"))
}

// besideOldestOfKey is the condition for a row with the priority and the group of the oldest row with its unique key. Any other
// would only take a place in a batch, and hold up the rows behind it.
func (t *table) besideOldestOfKey() string {
	if !t.ordersKeys() {
		return "true"
	}
	turn := t.group()
	if t.has(priorityColumn) {
		turn = fmt.Sprintf("(%s::text || %s)", t.rank(), turn)
	}
	return fmt.Sprintf("coalesce(%s = %s, true)", t.ofKey(turn, "ASC"), turn)
}

func (t *table) createKeyIndex() string {
	return t.createNameIndex(uniqueKeyColumn, ", "+t.columns[createdColumn].Name)
}

func (t *table) createTagIndex() string { return t.createNameIndex(tagColumn, "") }

func (t *table) createNameIndex(column, more string) string {
	return fmt.Sprintf("CREATE INDEX ON %s (%s%s) WHERE %s IS NOT NULL;", t.name, t.nameIn("", column), more, t.columns[column].Name)
}
