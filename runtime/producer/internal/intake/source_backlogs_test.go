package intake

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
)

func TestTheBacklogsOfSources(t *testing.T) {
	b, now := &SourceBacklogs{maxPending: 10, bySource: map[string]sourceBacklog{}}, time.Now()
	tell := func(source, messages string) int {
		b.note(http.Header{joboption.SourceHeader: {source}, joboption.BacklogHeader: {messages}}, now)
		return b.Behind(10, now)
	}
	require.Equal(t, 500, tell("mails", "500"))
	require.Equal(t, 490, tell("mails", "490"), "a second relay of the source adds nothing")
	require.Equal(t, 490, b.Behind(5, now))
	require.Zero(t, b.Behind(4, now), "waiting jobs are not what keeps the messages out")

	now = now.Add(backlogLifetime - time.Second)
	for _, invalid := range [][2]string{{"mails", ""}, {"mails", "-1"}, {"mails", "many"}, {strings.Repeat("n", maxBacklogName+1), "7"}} {
		require.Equal(t, 490, tell(invalid[0], invalid[1]), invalid)
	}
	require.Equal(t, 497, tell("invoices", "7"))
	now = now.Add(time.Second)
	require.Equal(t, 7, b.Behind(10, now), "the count of a silent relay expires")
	require.Zero(t, tell("invoices", "0"))

	for i := range 2 * maxBacklogs {
		tell(fmt.Sprint(i), "18446744073709551615")
	}
	require.Equal(t, (maxBacklogs-1)*maxBacklog+1, tell("0", "1"), "the counts are bounded, and still follow their sources")
}
