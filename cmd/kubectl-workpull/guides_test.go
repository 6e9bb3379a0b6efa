package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/guide"
	"github.com/workpull/operator/internal/testing/programs"
)

// Installing with pip and npm takes long and needs a registry, so links replace it here.
// TestGuidesRunAsPrinted in test/e2e runs those commands, the later steps and Go's guide.
func TestGuidesLeadToAResultOnALaptop(t *testing.T) {
	t.Parallel()
	t.Run("python", func(t *testing.T) {
		t.Parallel()
		python := guide.Quote(programs.Path(t, programs.Python))
		followOnLaptop(t, "python", "pip install", python+` -m venv --without-pip .venv
ln -s "$WORKPULL/client/python/workpull" .`)
	})
	t.Run("typescript", func(t *testing.T) {
		t.Parallel()
		tsc := programs.Need(t, programs.TSC, programs.Node, programs.NPM)[0]
		modules := guide.Quote(filepath.Dir(filepath.Dir(tsc)))
		followOnLaptop(t, "typescript", "npm install", `mkdir src node_modules
ln -s `+modules+`/{.bin,@types,zod} node_modules
ln -s "$WORKPULL/client/typescript" node_modules/workpull`)
	})
}

// followOnLaptop follows a guide until it builds an image. The block that contains install is replaced with links.
func followOnLaptop(t *testing.T, page, install, links string) {
	t.Helper()
	blocks := guide.Read(t, "../../docs/guides/"+page+".md")
	find := func(match func(guide.Block) bool) int {
		i := slices.IndexFunc(blocks, match)
		require.NotEqual(t, -1, i, "the page has changed")
		return i
	}
	blocks = blocks[:find(func(b guide.Block) bool { return b.Language == "dockerfile" })]
	blocks[find(func(b guide.Block) bool { return strings.Contains(b.Code, install) })].Code = links

	reader := newReader(t)
	reader.Env = []string{"npm_config_offline=true", "npm_config_update_notifier=false"}
	require.Subset(t, reader.Follow(blocks), []string{`Result: {"sentTo":"ann@example.com"}`, "Sent to bob@example.com"})
}

func TestREADMELeadsToAResultInTwoCommands(t *testing.T) {
	t.Parallel()
	blocks := guide.Read(t, "../../README.md")
	worker, session := blocks[1], strings.Split(strings.TrimSpace(blocks[2].Code), "\n")
	library, err := filepath.Abs("../../client/python")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/worker.py", []byte(worker.Code), 0o600))
	require.NoError(t, os.MkdirAll(dir+"/.venv/bin", 0o700))
	require.NoError(t, os.Symlink(programs.Path(t, programs.Python), dir+"/.venv/bin/python"))

	p := startIn(t, dir, dir, strings.Fields(strings.Replace(session[0], "$ kubectl workpull dev", "--env=PYTHONPATH="+library, 1))...)
	p.awaitProducer(0)
	_, report := p.paste(0, strings.TrimPrefix(session[2], "$ "))
	require.Contains(t, report, session[3]+"\n")
}

func TestGuideOfJoinsLeadsToTheTotal(t *testing.T) {
	t.Parallel()
	blocks := slices.DeleteFunc(guide.Read(t, "../../docs/guides/joins.md"), func(b guide.Block) bool { return !strings.HasPrefix(b.Heading, "Fan out") })
	reader := newReader(t)
	reader.Provide("python3", "exec "+guide.Quote(programs.Path(t, programs.Python))+` "$@"`)
	enter := guide.Block{Language: "sh", Code: `export PYTHONPATH="$PWD/client/python"; cd`}
	require.Contains(t, reader.Follow(append([]guide.Block{enter}, blocks...)), `{"words":3,"failed":["doc-7-1"]}`)
}

func newReader(t *testing.T) *guide.Reader {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	reader := guide.NewReader(t, "../..")
	reader.Provide("go", "") // the test binary is the plug-in
	reader.Provide("kubectl-workpull", "TEST_ROLE=plugin exec "+guide.Quote(self)+` "$@"`)
	return reader
}
