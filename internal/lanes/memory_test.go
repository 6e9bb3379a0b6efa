package lanes

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// after returns the table of the last Config. Between two of them, the memory is stored and loaded.
func after(t *testing.T, configs ...string) (table *Table) {
	var memory Memory
	for _, text := range configs {
		next, err := Parse([]byte(strings.ReplaceAll(text, "'", `"`)))
		require.NoError(t, err, text)
		table = next.After(memory)
		stored, err := json.Marshal(table.Memory())
		require.NoError(t, err)
		memory = nil
		require.NoError(t, json.Unmarshal(stored, &memory))
	}
	return table
}

// place returns a job's lane, and its pools or "waits".
func place(t *Table, o job.Options) string {
	lane := t.Of(&o)
	if !t.Served(lane) || t.Lanes()[lane].Paused {
		return t.Lanes()[lane].Name + " waits"
	}
	return strings.TrimSpace(t.Lanes()[lane].Name + " " + strings.Join(t.Sets()[t.setOf[lane]].Pools, " "))
}

func TestJobsKeepTheirPoolsPausesAndLimitsThroughEdits(t *testing.T) {
	config := func(lanes, pools string, more ...string) string {
		return "{'lanes': [" + lanes + "], 'pools': {" + pools + "}" + strings.Join(more, "") + "}"
	}
	const (
		pages, scans = "{'name': 'pages', 'kinds': ['ocr']}", "{'name': 'scans', 'kinds': ['ocr']}"
		light, both  = "'light': []", "'light': [], 'heavy': ['pages']"
		stillPaused  = ", 'missing': [{'name': 'pages', 'paused': true}]"
	)
	with := func(lane, fields string) string { return strings.TrimSuffix(lane, "}") + ", " + fields + "}" }
	own, paused, limited := config(pages, both), config(with(pages, "'paused': true"), light), config(with(pages, "'concurrency': 1"), light)
	alias := with(scans, "'aliases': ['pages']")
	for name, test := range map[string]struct {
		configs        []string
		byKind, byName string // of a job of the kind ocr, and of a mail that names the lane pages
	}{
		"no pool has named it":               {[]string{config(pages, light)}, "pages light", "pages light"},
		"its pool is removed":                {[]string{own, config(pages, light)}, "pages waits", "pages waits"},
		"its pool comes back":                {[]string{own, config(pages, light), own}, "pages heavy", "pages heavy"},
		"its pool loses its list":            {[]string{own, config(pages, "'light': [], 'heavy': []")}, "pages waits", "pages waits"},
		"its pool names another lane":        {[]string{own, config(pages, "'light': [], 'heavy': ['page']")}, "pages waits", "pages waits"},
		"the only pool loses its list":       {[]string{own, config(pages, "'heavy': []")}, "pages heavy", "pages heavy"},
		"all pools go, and one comes back":   {[]string{own, config(pages, ""), config(pages, light)}, "pages waits", "pages waits"},
		"its pool is yet to come":            {[]string{config(with(pages, "'dedicated': true"), light)}, "pages waits", "pages waits"},
		"it is handed back":                  {[]string{own, config(with(pages, "'dedicated': false"), light), config(pages, light)}, "pages light", "pages light"},
		"it is shared, and a pool names it":  {[]string{config(with(pages, "'dedicated': false"), both)}, "pages heavy", "pages heavy"},
		"it is renamed before its pool":      {[]string{own, config(scans, both)}, "scans waits", "pages waits"},
		"it is renamed with its pool":        {[]string{own, config(alias, "'light': [], 'heavy': ['scans']")}, "scans heavy", "scans heavy"},
		"it is renamed without its pool":     {[]string{own, config(alias, light)}, "scans waits", "scans waits"},
		"a new lane takes its kind":          {[]string{own, config("{'name': 'scans', 'kinds': ['o*']}, "+pages, both)}, "scans waits", "pages heavy"},
		"it is removed with its pool":        {[]string{own, "{}", "{}"}, "pages waits", "pages waits"},
		"it is removed beside a full list":   {[]string{own, config("", "'light': ['default']")}, "pages waits", "pages waits"},
		"it is removed, and comes back":      {[]string{own, "{}", config(pages, light)}, "pages waits", "pages waits"},
		"it is merged into the default lane": {[]string{own, config("{'name': 'default', 'aliases': ['pages']}", light)}, "default light", "default light"},
		"it is renamed while paused":         {[]string{paused, config(scans, light, stillPaused)}, "pages waits", "pages waits"},
		"an alias does not end the pause":    {[]string{paused, config(alias, light, stillPaused)}, "pages waits", "pages waits"},
		"it is renamed twice while paused":   {[]string{paused, config(scans, light, stillPaused), config("{'name': 'x', 'kinds': ['*']}", light, stillPaused)}, "pages waits", "pages waits"},
		"it is paused and renamed at once":   {[]string{config(pages, light), config(scans, light, stillPaused)}, "pages waits", "pages waits"},
		"its pause is renamed too":           {[]string{paused, config(with(scans, "'paused': true"), light)}, "scans waits", "pages waits"},
		"its old name is resumed":            {[]string{paused, config(alias, light, stillPaused), config(alias, light)}, "scans light", "scans light"},
		"a misspelled pause ends":            {[]string{config(scans, light, stillPaused), config(scans, light)}, "scans light", "default light"},
		"it is renamed with a limit":         {[]string{limited, config(with(scans, "'concurrency': 1"), light)}, "scans light", "pages waits"},
		"its alias is removed":               {[]string{limited, config(with(alias, "'concurrency': 1"), light), config(scans, light)}, "scans light", "pages waits"},
		"it is removed, and had no limit":    {[]string{config(pages, light), "{}"}, "default", "default"},
	} {
		table := after(t, test.configs...)
		require.Equal(t, [2]string{test.byKind, test.byName}, [2]string{place(table, job.Options{Kind: "ocr"}), place(table, job.Options{Kind: "mail", Lane: "pages"})}, name)
	}
}

func TestARemovedLaneHoldsOnlyTheKindsThatItHad(t *testing.T) {
	const first = "{'name': 'first', 'kinds': ['shop.pay', '*.urgent', 'mail']}"
	table := after(t, "{'lanes': ["+first+", {'name': 'shop', 'kinds': ['shop.*']}]}", "{'lanes': ["+first+"], 'missing': [{'name': 'shop', 'paused': true}]}")
	for kind, want := range map[string]string{"shop.list": "shop waits", "shop.pay": "first", "shop.urgent": "first", "mail": "first", "other": "default", "": "default"} {
		require.Equal(t, want, place(table, job.Options{Kind: kind}), kind)
	}
	require.Equal(t, []string{"first", "default"}, table.Names())
	require.True(t, table.Has("shop") && !table.Accepts("shop"), "its jobs can be selected, and no new one may name it")
}

func TestAProducerWithoutLanesRemembersNothing(t *testing.T) {
	table := after(t, "{'pools': {'light': ['default']}}", "{}")
	require.Equal(t, "default", place(table, job.Options{}))
	require.Empty(t, table.Memory())
}
