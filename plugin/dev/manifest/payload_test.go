package manifest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// withEntry returns a Producer whose periodic entry has more fields, from line 8 on.
func withEntry(fields string) string {
	return "# shop\n---\napiVersion: workpull.dev/v1alpha1\nkind: Producer\nmetadata: {name: jobs}\nspec:\n  periodic:\n  - " + fields + "\n    name: sync\n"
}

func TestAPayloadThatYAMLWouldChangeIsRefused(t *testing.T) {
	for fields, want := range map[string]string{
		"json: {zip: 01234}":                 "line 8: in a periodic entry, YAML reads 01234 as 668: put it in quotes",
		"json: {zip: 01289}":                 "01289 as 1289",
		"json:\n      a:\n      - NO":        "line 10: in a periodic entry, YAML reads NO as false",
		"json: {on: call}":                   `the name on as "true": put it in quotes`,
		"json: [{x: 1, y: 2}]":               `the name y as "true"`,
		"json: {1.10: a}":                    `the name 1.10 as "1.1"`,
		"json: {v: 1.10, p: 10.50}":          "1.10 as 1.1: put it in quotes if it is a text, write 1.1 if you mean that, or send the body as text",
		"json: {f: 1.0}":                     "1.0 as 1:",
		"json: {sha: 1234e56}":               "1234e56 as 1.234e+59",
		"json: [1e3]":                        "1e3 as 1000",
		"json: [-0]":                         "-0 as 0",
		"json: [!!float 1.10]":               "!!float as a tag",
		"json: {note: !urgent call}":         "!urgent as a tag",
		"json: {a:1}":                        `"a:1" as a name without a value: put a space after each colon`,
		"json: {price: 1,50}":                `"50" as a name without a value`,
		"json:\n      color: #fff":           `"color" as a name without a value`,
		"json:\n    - #fff":                  "an empty item as null",
		"json: [{a: null}]":                  `kubectl apply removes the field "a"`,
		"json: off":                          "off as false",
		"json: {phone: +49301234}":           "+49301234 as 49301234",
		"json: [0x1F]":                       "0x1F as 31",
		"json: [1_000]":                      "1_000 as 1000",
		"json: [12345678901234567890]":       "12345678901234567890 as 12345678901234567000",
		"json: [0.12345678901234567890]":     "as 0.12345678901234568",
		"json: {a: 1, 'a': 2}":               `"a" appears twice`,
		"header: {n: '1'}":                   `the name n as "false"`,
		"kind: &a on\n    json: [*a]":        "on as true",
		"<<: [{json: {<<: {country: NO}}}]":  "NO as false",
		"json: {a: 1}\n    json: {zip: 010}": "010 as 8",
	} {
		_, err := read(withEntry(fields + "\n    every: 1h"))
		require.ErrorContains(t, err, want)
	}
}

func TestAPayloadInAManifestOfJSONIsCheckedToo(t *testing.T) {
	_, err := read("{\n\t" + `"kind": "Producer", "spec": {"periodic": [{"json": ["a\/b\\/", "\ud83c\udf89", 1.10]}]}}`)
	require.ErrorContains(t, err, "line 2: in a periodic entry, YAML reads 1.10 as 1.1")
}

func TestAPayloadArrivesAsItWasTyped(t *testing.T) {
	for typed, want := range map[string]string{
		`{zip: "01234", country: 'NO', "on": call, 7: !!str 010}`:       `{"7":"010","country":"NO","on":"call","zip":"01234"}`,
		`[1.5, -3, 1e-7, 9007199254740993, True, null, ~]`:              `[1.5,-3,1e-7,9007199254740993,true,null,null]`,
		`[2027-01-09, "12:30", 1.2.3, no way, a-b, http://a/b, Nobody]`: `["2027-01-09","12:30","1.2.3","no way","a-b","http://a/b","Nobody"]`,
	} {
		s, err := read(withEntry("every: 1h\n    json: " + typed))
		require.NoError(t, err)
		require.Equal(t, want, string(s.Producers[0].Spec.PeriodicList()[0].JSON.Raw))
	}
}

func TestAnIntervalTakesWholeDays(t *testing.T) {
	s, err := read(withEntry("every: 7d"))
	require.NoError(t, err)
	require.Equal(t, 7*24*time.Hour, s.Producers[0].Spec.PeriodicList()[0].Every.Duration)
	for fields, want := range map[string]string{"every: 367d": "8784h", "every: 1w": "must be a duration", "every: 1d\n    evry: 1": "evry"} {
		_, err := read(withEntry(fields))
		require.ErrorContains(t, err, want)
	}
}

func TestAnErrorOfYAMLNamesItsRemedy(t *testing.T) {
	for fields, want := range map[string]string{
		"cron: */5 * * * *":      `in quotes, as in cron: "*/5 * * * *"`,
		"cron: * * * * *":        `in quotes, as in cron: "*/5 * * * *"`,
		"cron: @daily":           `in quotes, as in cron: "@daily"`,
		"every: 1h\n\tkind: a":   "indent with spaces",
		"every: '1h'\n\tkind: a": "indent with spaces",
		"text: note: call":       `contains ": " in quotes`,
		"every: 1h\n   kind: a":  "check the indentation",
		"every: 1h\n    kind:a":  "a colon and a space",
		"json: {a: 1":            "close each bracket",
		`text: "a`:               "close each quote",
		`text: "C:\data"`:        "single quotes",
	} {
		_, err := read(withEntry(fields))
		require.ErrorContains(t, err, want, fields)
	}
}
