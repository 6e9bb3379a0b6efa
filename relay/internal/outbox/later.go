package outbox

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/relay/internal/relay"
)

// sampleRows is how many rows estimateLater reads.
const sampleRows = 1000

// estimateLater adds the query that sets counts.Later, if the table can have rows for later. An earlier query of the batch
// must set counts.Waiting. Only the relay can interpret the times, so it reads a sample, which stays the same while the rows do.
func (t *table) estimateLater(b *pgx.Batch, counts *relay.Counts) {
	columns := slices.Clone(t.times)
	if t.has(runAtColumn) {
		columns = append(columns, timeColumn{t.columns[runAtColumn], meansRunAt})
	}
	if len(columns) == 0 {
		return
	}
	var localNow string
	values, targets := make([][]byte, len(columns)), []any{&localNow}
	for i := range values {
		targets = append(targets, &values[i])
	}
	b.Queue(t.sample(columns)).Query(func(rows pgx.Rows) error {
		var read, later int64
		_, err := pgx.ForEachRow(rows, targets, func() error {
			var m relay.Message
			schedule(&m, columns, values, localNow, time.Now())
			if read++; m.Flaw != nil || m.Options[joboption.RunAt().Field] != "" {
				later++
			}
			return nil
		})
		counts.Later = *counts.Waiting // without a sample, no row is known to be due
		if read > 0 {
			counts.Later = *counts.Waiting * later / read
		}
		return err
	})
}

// sample returns the query for the localNow and the times of some rows that are not set aside.
func (t *table) sample(columns []timeColumn) string {
	condition, names, values := "true", []string{"ctid"}, []string{t.localNow()}
	if t.has(errorColumn) {
		condition = t.unmarked()
	}
	if t.has(createdColumn) { // for localNow
		names = append(names, t.columns[createdColumn].Name)
	}
	for _, c := range columns {
		names, values = append(names, c.Name), append(values, fmt.Sprintf("left(%s, %d)", c.text(), longestTime))
	}
	counted := fmt.Sprintf("SELECT %s FROM %s WHERE %s LIMIT %d", strings.Join(names, ", "), t.name, condition, relaystatus.MaxCount)
	return fmt.Sprintf("SELECT %s FROM (SELECT * FROM (%s) counted ORDER BY pg_catalog.hashtid(ctid) LIMIT %d) sampled", strings.Join(values, ", "), counted, sampleRows)
}
