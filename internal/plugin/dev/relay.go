package dev

import (
	"fmt"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/relaystatus"
)

// relayNotice says how to feed a local producer from its sources, with a line for each. It is empty without sources.
//
// Local mode starts no relay itself. A manifest's Secret may lead to the production database, whose rows a relay would delete.
func relayNotice(producer, url string, sources []v1alpha1.Source) (lines []string) {
	if len(sources) == 0 {
		return nil
	}
	lines = append(lines, fmt.Sprintf("Local mode runs no relays. To move the rows of a test database into Producer %s, set DATABASE_URL and run:", producer))
	for i := range sources {
		command := fmt.Sprintf(`  workpull-relay %s --database-url "$DATABASE_URL" --producer %s`, relaystatus.CommandPostgres, url)
		if table := sources[i].Postgres.Table; table != "" {
			command += " --table " + display.ShellWord(table)
		}
		lines = append(lines, command)
	}
	return lines
}
