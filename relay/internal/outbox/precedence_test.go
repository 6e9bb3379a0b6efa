package outbox_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestRowsKeepTheOrderOfTagsAndKeys(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	const insert = "INSERT INTO workpull_outbox (id, body, priority, group_name, workpull_tag, workpull_after, workpull_unique_key) "
	ids := func(r *rig, f job.Filter) (ids []string) {
		for j, err := range r.producer.Admin.Jobs(r.t.Context(), f) {
			require.NoError(r.t, err)
			ids = append(ids, j.ID)
		}
		return ids
	}

	t.Run("a join follows the rows of its tag, whatever their priority and group", func(t *testing.T) {
		r := s.usual(t, insert+"VALUES ('scan-join', '{}', 'high', 'a', NULL, 'scan', NULL);"+
			insert+"SELECT 'scan-' || i, '{}', 'low', 'z' || i % 3, ' scan', '', '' FROM generate_series(1, 40) i")
		r.start()
		r.leaves()
		accepted := ids(r, job.Filter{Prefix: "scan-"})
		require.Len(t, accepted, 41)
		assert.Equal(t, "scan-join", accepted[40])
		assert.Equal(t, job.AwaitsTag, r.producer.Job(t, "scan-join").Detail)
		assert.Zero(t, r.log.Count(advice), "the usual indexes serve these queries")
	})

	t.Run("a join stays while a row of its tag is set aside", func(t *testing.T) {
		r := s.usual(t, insert+`VALUES ('bad', '{}', 'urgent', NULL, 'import', NULL, NULL), ('join', '{}', NULL, NULL, NULL, 'import', NULL),
			('own', '{}', NULL, NULL, 'loop', 'loop', NULL)`)
		r.start()
		r.reason("bad")
		assert.Contains(t, r.reason("own"), "would never run")
		r.exec(insert + "VALUES ('later', '{}', NULL, NULL, NULL, NULL, NULL)")
		r.leaves("bad", "join", "own")
		r.exec("UPDATE workpull_outbox SET priority = NULL, relay_error = NULL WHERE id = 'bad'")
		r.leaves("own")
		assert.Equal(t, job.AwaitsTag, r.producer.Job(t, "join").Detail)
	})

	t.Run("the rows of a key keep their order whatever their priority and group, and the newest of each group wins", func(t *testing.T) {
		r := s.usual(t, insert+`SELECT 'edit-' || i, '{}', (ARRAY['low', 'normal', 'high'])[1 + i / 100], 'g' || 9 - i / 30, NULL, NULL, 'doc'
			FROM generate_series(1, 299) i`)
		r.start()
		r.leaves()
		assert.Equal(t, strings.Fields("edit-29 edit-59 edit-89 edit-119 edit-149 edit-179 edit-209 edit-239 edit-269 edit-299"),
			ids(r, job.Filter{Prefix: "edit-", State: job.Waiting}))
	})

	t.Run("no row overtakes one that another relay has", func(t *testing.T) {
		r := s.usual(t, insert+`VALUES ('old', '{}', NULL, NULL, 'held', NULL, 'k'), ('new', '{}', NULL, NULL, NULL, NULL, 'k'),
			('newest', '{}', NULL, NULL, NULL, NULL, 'k'), ('held-join', '{}', NULL, NULL, NULL, 'held', NULL), ('free', '{}', NULL, NULL, NULL, NULL, 'other')`)
		other := r.connect()
		execOn(t, other, "BEGIN; SELECT FROM workpull_outbox WHERE id = 'old' FOR UPDATE")
		r.start()
		r.leaves("held-join", "new", "newest", "old")
		execOn(t, other, "ROLLBACK")
		r.leaves()
		assert.Equal(t, job.Waiting, r.producer.Job(t, "newest").State)
		assert.Equal(t, job.Dropped, r.producer.Job(t, "new").State)
	})

	t.Run("columns of the application are no options", func(t *testing.T) {
		r := s.rig(t, `CREATE TABLE workpull_outbox (id text, body text, tag text, after jsonb, unique_key text, "uniqueKey" text);
			INSERT INTO workpull_outbox VALUES ('plain', '', 'sale', '{}', 'a', 'b')`)
		r.start()
		r.leaves()
		assert.Zero(t, r.producer.Job(t, "plain").Options)
		r.log.Await(t, `ignores these columns: after, tag, \"uniqueKey\", unique_key`)
	})

	t.Run("the advice has the missing indexes", func(t *testing.T) {
		r := s.rig(t, `CREATE TABLE workpull_outbox (id text, body text, "createdAt" timestamp, relay_error text,
			"workpullUniqueKey" uuid, "workpullTag" bigint, "workpullAfter" text)`)
		stop := r.start()
		r.log.Await(t, working)
		stop()
		var line struct{ Advice string }
		require.NoError(t, json.NewDecoder(strings.NewReader(r.log.String())).Decode(&line))
		_, statements, _ := strings.Cut(line.Advice, "run: ")
		require.Equal(t, 3, strings.Count(statements, "CREATE INDEX"), statements)
		r.exec(statements + "INSERT INTO workpull_outbox VALUES ('numbered', '', now(), NULL, gen_random_uuid(), 7, NULL)")
		r.start()
		r.until("SELECT count(*) FROM workpull_outbox", "0")
		assert.Equal(t, "7", r.producer.Job(t, "numbered").Tag)
		assert.Equal(t, 1, r.log.Count(advice))
	})
}
