package dev

import (
	"fmt"
	"strings"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/relaystatus"
)

// relayNotice says how to feed a local producer from its sources, with a line for each. It is empty without sources.
//
// Local mode starts no relay itself, and prints no URL of the manifest. Such a URL may lead to production, whose messages a relay would delete.
func relayNotice(producer, url string, sources []v1alpha1.Source) (lines []string) {
	if len(sources) == 0 {
		return nil
	}
	lines = append(lines, fmt.Sprintf("Local mode runs no relays. To feed Producer %s, set the variable to the URL of a test database or queue, and run:", producer))
	for i := range sources {
		command, place := children.RelayCommandOf(&sources[i]), ""
		address := command.PlaceVariable // without a Secret, the place is itself a URL
		if command.Secret != nil {
			address = strings.TrimSuffix(command.SecretVariable, "_FILE")
			if command.Place != "" {
				place = " " + relayFlag(command.PlaceVariable) + " " + display.ShellWord(command.Place)
			}
		}
		lines = append(lines, fmt.Sprintf(`  workpull-relay %s %s "$%s" --producer %s%s --name %s`,
			command.Name, relayFlag(address), strings.TrimPrefix(address, relaystatus.EnvPrefix), url, place, sources[i].Name))
	}
	return lines
}

// relayFlag returns the flag that a variable of the relay stands for.
func relayFlag(variable string) string {
	return "--" + strings.ToLower(strings.ReplaceAll(strings.TrimPrefix(variable, relaystatus.EnvPrefix), "_", "-"))
}
