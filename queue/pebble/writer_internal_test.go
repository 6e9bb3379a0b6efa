package pebble

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"
)

func TestRowsAreGroupedByTagAndKeepTheirOrder(t *testing.T) {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem()})
	require.NoError(t, err)
	defer db.Close()
	w := (&store{db: db}).newWriter(db.NewBatch())
	require.True(t, w.empty())
	w.remove(idKey(tagDone, "2"))
	require.False(t, w.empty())
	w.set(idKey(tagIndex, "1"), nil)
	w.set(idKey(tagDone, "2"), nil)
	w.removeRewritten(idKey(tagIndex, "1"))
	w.remove(idKey(tagPayload, "1"))
	require.NoError(t, w.flush())

	var rows []string
	for reader := w.batch.Reader(); len(reader) > 0; {
		kind, key, _, _, err := reader.Next()
		require.NoError(t, err)
		rows = append(rows, fmt.Sprintf("%s %s", kind, key))
	}
	require.Equal(t, []string{"SINGLEDEL p1", "SINGLEDEL d2", "SET d2", "SET i1", "DEL i1"}, rows)
}
