package postgres

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
)

func TestAWriterThatStartsAfterARestoreBeginsAnEra(t *testing.T) {
	server := pgtest.Shared(t)
	for name, flags := range map[string][]string{"one transaction": {"--single-transaction"}, "several": nil, "in parallel": {"--jobs=2"}} {
		t.Run(name, func(t *testing.T) {
			url := server.Database(t)
			start := func(flow string) uint64 {
				w := newWriter(t, url, flow)
				defer w.Close()
				return w.epoch.Value()
			}
			newWatched(t, url, "f")
			written := newWatched(t, url, "written")
			require.EqualValues(t, 2, start("f"))
			server.DumpForRestore(t, connect(t, url).Config().Database)(append(flags, "--clean", "--if-exists")...)

			require.EqualValues(t, eraLength, start("f"))
			require.EqualValues(t, eraLength+1, start("f"), "a restore counts once")
			require.EqualValues(t, 1, start("new"))
			require.NoError(t, written.store("later"), "this writer has lost nothing")
			require.EqualValues(t, 2, start("written"), "what its workers have done since counts")
		})
	}
}
