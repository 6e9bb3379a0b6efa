// Package relay_test checks the relay's pages in the manual against its program.
package relay_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/guide"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// output returns what the relay's program prints.
func output(t *testing.T, args ...string) string {
	t.Helper()
	p := relaytest.StartRelay(t, args...)
	require.Zero(t, p.Wait(t), p.Log.String())
	return p.Log.String()
}

// matches returns the first group of a pattern, for each line that begins with the pattern.
func matches(t *testing.T, pattern, text string) (all []string) {
	t.Helper()
	for _, match := range regexp.MustCompile("(?m)^"+pattern).FindAllStringSubmatch(text, -1) {
		all = append(all, match[1])
	}
	require.NotEmpty(t, all, pattern)
	return all
}

// section returns the text below a heading of a page of the manual.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	data, err := os.ReadFile("../docs/" + page)
	require.NoError(t, err)
	_, text, _ := strings.Cut(string(data), "\n## "+heading+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	return text
}

// The manual leaves the full list of flags to --help.
func TestTheManualNamesEveryCommandAndOnlyRealFlags(t *testing.T) {
	text := section(t, "operate/sources.md", "Run a relay yourself")
	var help strings.Builder
	for _, command := range matches(t, `  ([a-z]+)  `, output(t, "--help")) {
		if command != "help" && command != "version" {
			assert.Regexp(t, "(workpull-relay |`)"+command+`\b`, text)
			help.WriteString(output(t, command, "--help"))
		}
	}
	flags := regexp.MustCompile(`--[a-z][a-z-]+`)
	named := flags.FindAllString(text, -1)
	require.NotEmpty(t, named)
	assert.Subset(t, flags.FindAllString(help.String(), -1), named)
}

func TestTheGuideHasEveryColumn(t *testing.T) {
	assert.ElementsMatch(t, matches(t, `  ([a-z_]+) `, output(t, "table")), matches(t, "\\| `(.+?)`", section(t, "guides/outbox.md", "Columns")))
}

func TestTheExampleHasTheTableThatTheRelayPrints(t *testing.T) {
	example, err := os.ReadFile("../examples/outbox/outbox.sql")
	require.NoError(t, err)
	assert.Equal(t, output(t, "table"), string(example), "write the file again with workpull-relay table")
}

// The relay has only the role that the guide creates.
func TestStatementsOfTheGuideCreateItsJobs(t *testing.T) {
	server, producer := pgtest.New(t), relaytest.NewProducer(t)
	server.Exec(t, "postgres", output(t, "table"))
	var statements []string
	for _, block := range guide.Read(t, "../docs/guides/outbox.md") {
		switch {
		case strings.HasPrefix(block.Code, "CREATE ROLE"):
			server.Exec(t, "postgres", block.Code)
		case block.Language == "sql":
			statements = append(statements, block.Code)
		}
	}
	url := regexp.MustCompile(`//[^@]+@`).ReplaceAllString(server.URL("postgres"), "//workpull_relay:choose-one@")
	relaytest.StartRelay(t, "postgres", "--database-url", url, "--producer", producer.URL, "--poll-interval=10ms")

	for _, statement := range statements {
		server.Exec(t, "postgres", statement)
		server.Until(t, "postgres", "SELECT count(*) = count(relay_error) FROM workpull_outbox")
		if strings.HasPrefix(statement, "SELECT id, relay_error") {
			assert.NotContains(t, producer.IDs(t), "greeting-3")
		}
	}
	assert.ElementsMatch(t, []string{"greeting-2", "reminder-1", "page-1", "page-2", "scan-7", "greeting-3"}, producer.IDs(t))
}
