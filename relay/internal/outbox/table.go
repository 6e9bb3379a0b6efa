package outbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/workpull/operator/internal/pgurl"
)

// errChanged says that the table must be read again. Otherwise the relay would ignore a new column such as run_at.
var errChanged = errors.New("the table's columns have changed")

// table is an outbox as the database describes it.
type table struct {
	name    string            // with the schema, and quoted for SQL
	channel string            // of the notifications
	types   map[string]string // by the name of the column
	secured bool              // row security applies to the relay's role
}

// findTableQuery returns the table that a name means, or else one whose name is similar.
const findTableQuery = `
SELECT coalesce(c.oid = pg_catalog.to_regclass($1), false) AS found, pg_catalog.format('%I.%I', n.nspname, c.relname), c.relname::text,
	pg_catalog.row_security_active(c.oid)
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p') AND (c.oid = pg_catalog.to_regclass($1) OR lower(c.relname) = lower($2))
ORDER BY found DESC LIMIT 1`

// columnsQuery returns the types of a table's columns as a JSON object. A domain counts as its base type.
const columnsQuery = `
SELECT coalesce(pg_catalog.json_object_agg(a.attname, CASE WHEN t.typcategory = 'S' THEN 'text'
	ELSE pg_catalog.format_type(coalesce(nullif(t.typbasetype, 0), t.oid), NULL) END), '{}')
FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_type t ON t.oid = a.atttypid
WHERE a.attrelid = $1::regclass AND a.attnum > 0 AND NOT a.attisdropped`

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
	b.Queue(columnsQuery, t.name).QueryRow(func(row pgx.Row) error { return row.Scan(&t.types) })
	if err := s.commit(ctx, b); err != nil {
		return nil, fmt.Errorf("read the columns of %s: %w", t.name, err)
	}
	return t, t.checkColumns()
}

func (t *table) has(column string) bool { return t.types[column] != "" }

func (t *table) checkColumns() error {
	for _, c := range allColumns {
		switch typ := t.types[c.name]; {
		case typ == "" && (c.name == idColumn || c.name == bodyColumn):
			return fmt.Errorf("the table %s has no column %s; wanted at least the columns id and body", t.name, c.name)
		case typ != "" && c.types != nil && !slices.Contains(c.types, typ):
			return fmt.Errorf("the column %s of %s has the type %s; wanted %s", c.name, t.name, typ, strings.Join(c.types, " or "))
		}
	}
	return nil
}

// compare adds a statement that finds out whether the table has other columns now.
func (t *table) compare(b *pgx.Batch, changed *bool) {
	b.Queue(columnsQuery, t.name).QueryRow(func(row pgx.Row) error {
		var types map[string]string
		err := row.Scan(&types)
		*changed = !maps.Equal(types, t.types)
		return err
	})
}

// check tries the relay's statements on no row. A relay that could submit rows but not delete them would run their jobs
// repeatedly. The result says whether the table has the index for the order of its rows.
func (t *table) check(ctx context.Context, s *session) (indexed bool, _ error) {
	indexed = true
	b := s.begin()
	b.Queue(t.remove(), []string{}, []string{}, []string{})
	if t.has(errorColumn) {
		b.Queue(t.setAside(), "(0,0)", "", "")
	}
	b.Queue("EXPLAIN "+t.claim(t.normalPriority(), minRows, 0), "", []string{}).Query(func(rows pgx.Rows) error {
		plan, err := pgx.CollectRows(rows, pgx.RowTo[string])
		indexed = !strings.Contains(strings.Join(plan, "\n"), "Sort  (") // not "Sort Key", which partitions have too
		return err
	})
	if err := s.commit(ctx, b); err != nil {
		return false, t.explain(err, s)
	}
	return indexed, nil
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
func (t *table) advice(indexed bool) string {
	var advice []string
	ignored := slices.DeleteFunc(slices.Sorted(maps.Keys(t.types)), func(name string) bool {
		return slices.ContainsFunc(allColumns, func(c column) bool { return c.name == name })
	})
	if len(ignored) > 0 {
		advice = append(advice, "The relay ignores these columns: "+strings.Join(ignored, ", ")+".")
	}
	if !t.has(errorColumn) {
		advice = append(advice, "To see in the table why a row was refused, run: "+t.addErrorColumn())
	}
	if t.secured {
		advice = append(advice, "Row security hides each row from the relay, unless policies let its role select, update and delete that row.")
	}
	if !indexed {
		advice = append(advice, "The relay sorts all rows for each batch, until you run: "+t.createIndex())
	}
	return strings.Join(advice, " ")
}
