package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/pgurl"
)

// errChanged says that the table must be read again. Otherwise the relay would ignore a new column such as run_at.
var errChanged = errors.New("the table's columns have changed")

// table is an outbox as the database describes it.
type table struct {
	name    string // with the schema, and quoted for SQL
	channel string // of the notifications
	secured bool   // row security applies to the relay's role
	shape   string // see shapeQuery

	columns    map[string]attribute // those of allColumns that the table has, by their usual names
	times      []timeColumn
	kinds      []string // the names of the columns that match kindName
	finishedIf []string // see finishedCondition
	ignored    []string // the names of the columns that have no effect
	remarks    []string // sentences about the columns whose effect may surprise
}

// findTableQuery returns the table that a name means, or else one whose name is similar.
const findTableQuery = `
SELECT coalesce(c.oid = pg_catalog.to_regclass($1), false) AS found, pg_catalog.format('%I.%I', n.nspname, c.relname), c.relname::text,
	pg_catalog.row_security_active(c.oid)
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p') AND (c.oid = pg_catalog.to_regclass($1) OR lower(c.relname) = lower($2))
ORDER BY found DESC LIMIT 1`

func findTable(ctx context.Context, s *session, name string) (*table, error) {
	_, bare, err := splitName(name)
	if err != nil {
		return nil, err
	}
	t, found := new(table), false
	b := s.begin()
	b.Queue(findTableQuery, name, strings.Trim(bare, `"`)).QueryRow(func(row pgx.Row) error {
		return row.Scan(&found, &t.name, &t.channel, &t.secured)
	})
	switch err := s.commit(ctx, b); {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, fmt.Errorf("the database %q has no table %s: create it with the SQL that 'workpull-relay table' prints, or correct its name", s.conn.Config().Database, name)
	case err != nil:
		return nil, fmt.Errorf("find the table %s: %w", name, err)
	case !found:
		return nil, fmt.Errorf("there is no table %s in the schemas that are in the search path and on which the relay has USAGE: did you mean %s?", name, t.name)
	}
	b = s.begin()
	b.Queue(shapeQuery, t.name).QueryRow(func(row pgx.Row) error { return row.Scan(&t.shape) }) // first, so that compare notices a change between the two
	var attributes []attribute
	b.Queue(attributesQuery, t.name).Query(func(rows pgx.Rows) (err error) {
		attributes, err = pgx.CollectRows(rows, pgx.RowToStructByPos[attribute])
		return err
	})
	if err := s.commit(ctx, b); err != nil {
		return nil, fmt.Errorf("read the columns of %s: %w", t.name, err)
	}
	return t, t.assign(attributes)
}

func (t *table) has(column string) bool { return t.columns[column].Name != "" }

// assign finds the meaning of each attribute. An unusable one is an error only if the relay needs it, or if it has exactly
// a known name. With a similar name, the application may have it for a purpose of its own. That holds for the name lane
// too, which many businesses use for numbered things.
func (t *table) assign(attributes []attribute) error {
	t.columns = map[string]attribute{}
	for _, c := range allColumns {
		found := c.find(attributes)
		switch err := c.check(found, t.name); {
		case err == nil:
			t.columns[c.name] = found[0]
			attributes = slices.DeleteFunc(attributes, func(a attribute) bool { return a.Name == found[0].Name })
		case c.name == idColumn, c.name == bodyColumn, len(found) == 1 && found[0].Name == c.name && c.name != laneColumn:
			return err
		case len(found) > 0:
			t.remark("The relay has no %s, because %s.", c.name, err)
		}
	}
	if t.has(uniqueKeyColumn) && !t.has(createdColumn) {
		t.remark("Rows with the same %s have no order, unless the table has a column %s.", uniqueKeyColumn, createdColumn)
	}
	hasRunAt := t.has(runAtColumn) || slices.ContainsFunc(attributes, func(a attribute) bool { return fold(a.Name) == fold(runAtColumn) })
	for _, a := range attributes {
		t.assignOther(a, hasRunAt)
	}
	return nil
}

// assignOther finds the meaning of an attribute that is none of allColumns. A table with run_at says in that column
// which rows wait, so its unexplained times have no effect.
func (t *table) assignOther(a attribute, hasRunAt bool) {
	if condition := finishedCondition(a); condition != "" {
		t.finishedIf = append(t.finishedIf, condition)
		t.remark("The relay stops at a row that the column %s shows as finished.", a.Name)
		return
	}
	c, isTime := timeColumnOf(a)
	if isTime = isTime && (!hasRunAt || !c.unexplained()); isTime {
		t.times = append(t.times, c)
	}
	switch name := fold(a.Name); {
	case name == "groupid" && !t.has(groupColumn): // any foreign key to a table of groups has this name
		t.remark("The column %s does not set a job's group, unless you name it %s.", a.Name, groupColumn)
	case kindName.MatchString(name) && slices.Contains(slices.Concat(text, integers), a.Type):
		t.kinds = append(t.kinds, a.Name)
		t.remark("The column %s goes into the header %s, and chooses no handler: put a kind into %s for that.", a.Name, joboption.RowKindHeader, headersColumn)
	case name == "updatedat": // ORMs add it unasked
	case !isTime:
		t.ignored = append(t.ignored, a.Name)
	case c.unexplained():
		t.remark("A row with a later time in the column %s is set aside, unless the table has a column %s.", a.Name, runAtColumn)
	case a.isLocal():
		t.remark("The column %s has no time zone, so a row with a later time in it is set aside: give it the type timestamptz.", a.Name)
	case c.meaning == meansDelay:
		t.remark("A row with a delay in the column %s is set aside, unless it has a time in %s.", a.Name, runAtColumn)
	case c.meaning == meansStart:
		t.remark("A job waits for the time in the column %s, unless its row has one in %s.", a.Name, runAtColumn)
	}
}

func (t *table) remark(format string, args ...any) {
	t.remarks = append(t.remarks, fmt.Sprintf(format, args...))
}

// compare adds a statement that finds out whether the table has other columns now.
func (t *table) compare(b *pgx.Batch, changed *bool) {
	b.Queue(shapeQuery, t.name).QueryRow(func(row pgx.Row) error {
		var shape string
		err := row.Scan(&shape)
		*changed = shape != t.shape
		return err
	})
}

// check tries the relay's statements on no row. A relay that could submit rows but not delete them would run their jobs
// repeatedly. It returns the statements for the indexes that the table lacks.
func (t *table) check(ctx context.Context, s *session) (missing []string, _ error) {
	b := s.begin()
	b.Queue(t.remove(), []string{}, []string{}, []string{})
	if t.has(errorColumn) {
		b.Queue(t.setAside(), "(0,0)", "", "")
	}
	needs := func(index string, lacks func(plan string) bool, query string, arguments ...any) {
		b.Queue("EXPLAIN "+query, arguments...).Query(func(rows pgx.Rows) error {
			plan, err := pgx.CollectRows(rows, pgx.RowTo[string])
			if lacks(strings.Join(plan, "\n")) {
				missing = append(missing, index)
			}
			return err
		})
	}
	sorts := func(plan string) bool { return strings.Contains(plan, "Sort  (") } // not "Sort Key", which partitions have too
	scans := func(plan string) bool { return !strings.Contains(plan, "Index Cond") }
	b.Queue("EXPLAIN "+t.claim(t.normalPriority(), minRows, 0), "", []string{})
	needs(t.createIndex(), sorts, "SELECT "+t.ordered(t.normalPriority(), "true")+" LIMIT 1", "", []string{})
	if t.ordersKeys() {
		needs(t.createKeyIndex(), scans, "SELECT "+t.withValue(uniqueKeyColumn, "'x'"))
	}
	if t.ordersJoins() {
		needs(t.createTagIndex(), scans, "SELECT "+t.withValue(tagColumn, "'x'"))
	}
	if err := s.commit(ctx, b); err != nil {
		return nil, t.explain(err, s)
	}
	return missing, nil
}

// explain adds the remedy to the error of a statement on the table.
func (t *table) explain(err error, s *session) error {
	var code string
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		code = e.Code
	}
	switch code {
	case "42501": // insufficient_privilege
		return fmt.Errorf("the relay lacks a privilege: run GRANT SELECT, UPDATE, DELETE ON %s TO %s (%w)", t.name, pgurl.Identifier(s.conn.Config().User), err)
	case "25006": // read_only_sql_transaction
		return fmt.Errorf("the database is read-only, as a standby is: put the primary in the URL, or all hosts with target_session_attrs=read-write (%w)", err)
	case "55000": // object_not_in_prerequisite_state
		return fmt.Errorf("cannot delete from %s: if the table is replicated, give it a primary key (%w)", t.name, err)
	}
	return fmt.Errorf("the table %s: %w", t.name, err)
}

// advice returns what the owner of the table should know, or "".
func (t *table) advice(missingIndexes []string) string {
	advice := slices.Clone(t.remarks)
	if len(t.ignored) > 0 {
		advice = append(advice, "The relay ignores these columns: "+strings.Join(t.ignored, ", ")+".")
	}
	if !t.has(errorColumn) {
		advice = append(advice, "To see in the table why a row was refused, run: "+t.addErrorColumn())
	}
	if t.secured {
		advice = append(advice, "Row security hides each row from the relay, unless policies let its role select, update and delete that row.")
	}
	if len(missingIndexes) > 0 {
		advice = append(advice, "The relay reads all rows for each batch, until you run: "+strings.Join(missingIndexes, " "))
	}
	return strings.Join(advice, " ")
}
