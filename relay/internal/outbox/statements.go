package outbox

import (
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/job"
)

// rowKey is the SQL for a text that names one version of one row, also in a partitioned table.
const rowKey = "pg_catalog.concat(tableoid, ctid, xmin)"

// shownIDLength is more than the length of a valid id, also in a database that counts bytes instead of characters.
const shownIDLength = 1100

// longestTime is more than the length of a time as text.
const longestTime = 64

// longestKind bounds the kind of a row, in characters.
const longestKind = 1024

// unmarked is the SQL condition for a row that is not set aside. Some frameworks write an empty text for NULL.
func (t *table) unmarked() string { return "coalesce(" + t.columns[errorColumn].Name + ", '') = ''" }

// priorities returns the condition for the rows of each priority, the highest first.
func (t *table) priorities() []string {
	if !t.has(priorityColumn) {
		return []string{"true"}
	}
	return []string{t.rank() + " = 0", t.rank() + " = 1", t.rank() + " = 2"}
}

// normalPriority returns the index in priorities of the rows without a priority.
func (t *table) normalPriority() int { return len(t.priorities()) / 2 }

// rank is the SQL for a row's priority as a number. An invalid priority counts as normal, until the producer refuses it.
func (t *table) rank() string {
	return fmt.Sprintf("(CASE lower(%s) WHEN '%s' THEN 0 WHEN '%s' THEN 2 ELSE 1 END)", t.columns[priorityColumn].indexable(), job.High, job.Low)
}

// group is the SQL for a row's lane and group. Each pair takes turns like a group, so a full lane holds up no other.
// The values are cut, because an index refuses long values, and would fail the INSERT.
func (t *table) group() string {
	var parts []string
	for _, name := range []string{laneColumn, groupColumn} {
		if t.has(name) {
			parts = append(parts, fmt.Sprintf("left(coalesce(%s::text, ''), %d)", t.columns[name].indexable(), job.MaxGroupBytes))
		}
	}
	switch len(parts) {
	case 0:
		return "''::text"
	case 1:
		return fmt.Sprintf(`(%s COLLATE "C")`, parts[0])
	}
	return fmt.Sprintf(`((%s || ' ' || %s) COLLATE "C")`, parts[0], parts[1])
}

// kind is the SQL for the values of a row's columns of kinds.
func (t *table) kind() string {
	if len(t.kinds) == 0 {
		return "''::text"
	}
	return fmt.Sprintf("left(pg_catalog.concat_ws(' ', %s), %d)", strings.Join(t.kinds, ", "), longestKind)
}

// order returns the expressions that order the rows of one priority.
func (t *table) order() (keys []string) {
	if t.has(laneColumn) || t.has(groupColumn) {
		keys = append(keys, t.group())
	}
	if t.has(createdColumn) {
		keys = append(keys, t.columns[createdColumn].Name)
	}
	return keys
}

// eligible returns the condition for a row that is not set aside. Its second parameter has the keys of the rows that the
// ledger sets aside.
func (t *table) eligible() string {
	condition := rowKey + " <> ALL ($2::text[])"
	if t.has(errorColumn) {
		condition += " AND " + t.unmarked()
	}
	return condition
}

// waiting returns the end of a query for the rows of one priority whose turn may come, in their order. Its parameters
// are the first group and the one of eligible.
func (t *table) waiting(priority int) string {
	return t.ordered(priority, t.tagHasLeft()+" AND "+t.besideOldestOfKey())
}

// ordered is waiting with another condition for the row, which has the alias this.
func (t *table) ordered(priority int, condition string) string {
	query := fmt.Sprintf("FROM %s this WHERE %s AND %s >= $1::text AND %s AND %s", t.name, t.priorities()[priority], t.group(), t.eligible(), condition)
	if keys := t.order(); len(keys) > 0 {
		query += " ORDER BY " + strings.Join(keys, ", ")
	}
	return query
}

// peek returns the query for the priorities that have rows. It has the parameters of waiting.
func (t *table) peek() string {
	var parts []string
	for priority := range t.priorities() {
		parts = append(parts, fmt.Sprintf("(SELECT %d %s LIMIT 1)", priority, t.waiting(priority)))
	}
	return strings.Join(parts, " UNION ALL ")
}

// present returns the columns of a job that the table has.
func (t *table) present() []column {
	return slices.DeleteFunc(slices.Clone(jobColumns), func(c column) bool { return !t.has(c.name) })
}

// claim returns the query that locks and reads a batch. It has the parameters of waiting. Each row has its ctid, its
// key, its predecessor, its group, its size, its localNow, its kind, whether it is finished, and the values of present and of times.
// The server leaves out the values of a row
// above largest, and the rows after maxBytes, so the relay's memory does not depend on what the table holds.
func (t *table) claim(priority, limit int, largest int64) string {
	var values, sizes, results []string
	for _, c := range t.present() {
		values = append(values, c.value(t.columns[c.name])+" AS "+c.name)
		sizes = append(sizes, fmt.Sprintf("coalesce(octet_length(%s), 0)::bigint", c.name))
		if c.name == idColumn {
			results = append(results, fmt.Sprintf("left(%s, %d)", c.name, shownIDLength))
		} else {
			results = append(results, fmt.Sprintf("CASE WHEN size <= %d THEN %s END", largest, c.name))
		}
	}
	for i, c := range t.times {
		values = append(values, fmt.Sprintf("left(%s, %d) AS time_%d", c.text(), longestTime, i))
		results = append(results, fmt.Sprint("time_", i))
	}
	locked := fmt.Sprintf("SELECT ctid::text AS place, %s AS row_key, %s AS predecessor, %s AS row_group, %s AS local_now, %s AS row_kind, %s AS row_finished, %s %s LIMIT %d FOR UPDATE SKIP LOCKED",
		rowKey, t.predecessor(), t.group(), t.localNow(), t.kind(), t.finished(), strings.Join(values, ", "), t.waiting(priority), limit)
	sized := fmt.Sprintf("SELECT *, %s AS size FROM (%s) locked", strings.Join(sizes, " + "), locked)
	summed := fmt.Sprintf("SELECT *, sum(size) OVER (ROWS UNBOUNDED PRECEDING) AS total FROM (%s) sized", sized)
	return fmt.Sprintf("SELECT place, row_key, predecessor, row_group, size, local_now, row_kind, row_finished, %s FROM (%s) summed WHERE total - size < %d", strings.Join(results, ", "), summed, maxBytes)
}

// countUnmarked returns the query for the number of rows without a reason, and of those among them that the ledger sets
// aside. Its parameters are the ctids and the keys of the latter.
func (t *table) countUnmarked() string {
	condition := "true"
	if t.has(errorColumn) {
		condition = t.unmarked()
	}
	return fmt.Sprintf("SELECT (%s), (%s)", t.count(condition, relaystatus.MaxCount+maxSkipped),
		t.count("ctid = ANY ($1::tid[]) AND "+rowKey+" = ANY ($2::text[])", maxSkipped))
}

// countMarked returns the query for the number of rows with a reason. Its condition is that of the usual index.
func (t *table) countMarked() string {
	if !t.has(errorColumn) {
		return "SELECT 0"
	}
	return t.count(t.columns[errorColumn].Name+" <> ''", relaystatus.MaxCount)
}

func (t *table) count(condition string, limit int) string {
	return fmt.Sprintf("SELECT count(*) FROM (SELECT FROM %s WHERE %s LIMIT %d) counted", t.name, condition, limit)
}

// stored is the condition for the rows whose jobs are stored. Its parameters are their ctids, keys and ids. The ctid finds
// a row without an index, and the key tells it from the rows of other partitions and from a later row in its place. The id
// guards against a promoted standby, which can use a key again.
func (t *table) stored() string {
	id := column{name: idColumn}.value(t.columns[idColumn])
	return fmt.Sprintf("ctid = ANY ($1::tid[]) AND %s = ANY ($2::text[]) AND %s = ANY ($3::text[])", rowKey, id)
}

// deletionsQuery returns a counter of the rows that this session has deleted from a table, its partitions and its children.
// Unlike the result of a DELETE, it includes the work of cascades and triggers. It only grows during a transaction.
const deletionsQuery = `
WITH RECURSIVE family(oid) AS (
	SELECT $1::regclass::oid UNION SELECT inhrelid FROM pg_catalog.pg_inherits JOIN family ON inhparent = family.oid)
SELECT sum(pg_catalog.pg_stat_get_xact_tuples_deleted(oid))::bigint FROM family`

func (t *table) remove() string { return "DELETE FROM " + t.name + " WHERE " + t.stored() }

func (t *table) exists() string { return "SELECT count(*) > 0 FROM " + t.name + " WHERE " + t.stored() }

// keys returns the query for the keys of the rows at some ctids.
func (t *table) keys() string {
	return fmt.Sprintf("SELECT %s FROM %s WHERE ctid = ANY ($1::tid[])", rowKey, t.name)
}

// setAside returns the statement that writes a reason into a row. Its parameters are the ctid, the key and the reason.
// Its result says whether the row still waits.
func (t *table) setAside() string {
	a, reason := t.columns[errorColumn], "$3::text"
	if a.Length > 0 {
		reason = fmt.Sprintf("left(%s, %d)", reason, a.Length)
	}
	return fmt.Sprintf("UPDATE %s SET %s = %s WHERE ctid = $1::tid AND %s = $2::text RETURNING %s", t.name, a.Name, reason, rowKey, t.unmarked())
}

func (t *table) addErrorColumn() string {
	return fmt.Sprintf("ALTER TABLE %s ADD COLUMN %s text;", t.name, errorColumn)
}

// createIndex returns the statement for the index that waiting uses.
func (t *table) createIndex() string {
	keys := t.order()
	if t.has(priorityColumn) {
		keys = slices.Insert(keys, 0, t.rank())
	}
	statement := fmt.Sprintf("CREATE INDEX ON %s (%s)", t.name, strings.Join(keys, ", "))
	if t.has(errorColumn) {
		statement += " WHERE " + t.unmarked()
	}
	return statement + ";"
}
