package jobfile

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// transcript has the description, a line for each job or LineError, and the final error after "stop: ".
func transcript(in io.Reader, o Options) []string {
	r, err := NewReader(in, o)
	if err != nil {
		return []string{"stop: " + err.Error()}
	}
	lines := []string{r.Describe()}
	for {
		job, err := r.Next()
		_, oneLine := errors.AsType[*LineError](err)
		switch {
		case err == nil:
			lines = append(lines, fmt.Sprintf("%d <%s> %s", job.Line, strings.TrimSuffix(job.ID+"@"+job.Group, "@"), job.Members))
		case oneLine:
			lines = append(lines, err.Error())
		case errors.Is(err, io.EOF):
			return lines
		default:
			return append(lines, "stop: "+err.Error())
		}
	}
}

func encode(e encoding.Encoding, s string) string {
	s, _ = e.NewEncoder().String(s)
	return s
}

func zipped(s string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = io.WriteString(w, s)
	_ = w.Close()
	return b.String()
}

const (
	clean      = "order,to\n17,Zoë\n18,\"a\nb\"\n"
	commas     = "CSV with commas, header in line 1: "
	tabs       = "CSV with tabs, header in line 1: "
	plain      = "JSON values, each is a payload"
	array      = "JSON array, each is a payload"
	batchLines = `, each is a batch line: only its "json", "text" or "base64" is the payload (--format json submits whole objects)`
	choose     = "; want --format batch, or --format json to submit whole objects"
	wrapper    = "; want only the list for a job an element (jq can extract it), or --format json to submit the file as one job"
	cutOff     = ": the file ends inside a JSON value; want a complete file: it is cut off, or a bracket is missing"
	short      = "; want 2 as in the header in line 1: add a ',' for each missing cell, or set --header-line"
	ragged     = "; want 2 as in the header in line 1: quote cells that contain ',', or set --header-line"
	quoting    = `; want quotes around the whole cell, and "" for a quote in it`
	noHeader   = ": no header was found, or it has a stray quote; want column names, and --header-line if they are in another line"
)

func TestFormsOfOneTableGiveTheSameJobs(t *testing.T) {
	replace := func(old, with string) string { return strings.ReplaceAll(clean, old, with) }
	for name, c := range map[string]struct {
		file   string
		o      Options
		format string
		header int
	}{
		"clean":              {clean, Options{}, "commas", 1},
		"byte-order mark":    {"\ufeff" + clean, Options{}, "commas", 1},
		"mark beats flag":    {"\ufeff" + clean, Options{Encoding: "latin1"}, "commas", 1},
		"CRLF":               {replace("\n", "\r\n"), Options{}, "commas", 1},
		"CR CR LF":           {replace("\n", "\r\r\n"), Options{}, "commas", 1},
		"CR":                 {replace("\n", "\r"), Options{}, "commas", 1},
		"no final newline":   {strings.TrimSpace(clean), Options{}, "commas", 1},
		"semicolons":         {replace(",", ";"), Options{}, "semicolons", 1},
		"tabs":               {replace(",", "\t"), Options{}, "tabs", 1},
		"tabs by flag":       {replace(",", "\t"), Options{Delimiter: `\t`}, "tabs", 1},
		"bars":               {replace(",", "|"), Options{}, "'|'", 1},
		"sep line":           {"sep=:\r\n" + replace(",", ":"), Options{}, "':'", 2},
		"title":              {"Orders,\n,\n" + clean, Options{}, "commas", 3},
		"title with comma":   {"Orders, March\n" + replace(",", ";"), Options{}, "semicolons", 2},
		"title at the right": {",Orders\n,\n" + clean, Options{}, "commas", 3},
		"title, no gap":      {"Orders,\n" + clean, Options{}, "commas", 2},
		"quoted title":       {"\"Orders\"\n" + replace("order,to\n17", "\"order\",\"to\"\n\"17\""), Options{}, "commas", 2},
		"header line":        {"Orders, \"March\n" + clean, Options{HeaderLine: 2}, "commas", 2},
		"empty rows":         {clean + "\n,\n , \n", Options{}, "commas", 1},
		"empty columns":      {"order,to,,\n17,Zoë,,\n18,\"a\nb\"\n", Options{}, "commas", 1},
		"rows end in comma":  {"order,to\n17,Zoë,\n18,\"a\nb\",\n", Options{}, "commas", 1},
		"spaces in header":   {replace("order,to", "order , to"), Options{}, "commas", 1},
		"UTF-16 in gzip":     {zipped(encode(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), clean)), Options{}, "commas, gzip, UTF-16", 1},
		"UTF-16, no mark":    {encode(unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), clean), Options{Encoding: "utf-16be"}, "commas, utf-16be", 1},
		"windows-1252":       {encode(charmap.Windows1252, clean), Options{Encoding: "windows-1252"}, "commas, windows-1252", 1},
	} {
		t.Run(name, func(t *testing.T) {
			c.o.ID = "order"
			require.Equal(t, []string{
				fmt.Sprintf("CSV with %s, header in line %d: order, to", c.format, c.header),
				fmt.Sprintf(`%d <17> "json":{"order":"17","to":"Zoë"}`, c.header+1),
				fmt.Sprintf(`%d <18> "json":{"order":"18","to":"a\nb"}`, c.header+2),
			}, transcript(iotest.OneByteReader(strings.NewReader(c.file)), c.o))
		})
	}
}

var files = []struct {
	name, file string
	o          Options
	want       []string
}{
	{"cells are unchanged", "b,a\n <&> ,\"0\r\"\"7\"\n", Options{HeaderLine: 1}, []string{commas + "b, a", `2 <> "json":{"b":" <&> ","a":"0\r\"7"}`}},
	{"an index without a name", ",a,b\n0,x,y\n,1,2\n", Options{HeaderLine: 1}, []string{commas + `"", a, b`, `2 <> "json":{"":"0","a":"x","b":"y"}`, `3 <> "json":{"a":"1","b":"2"}`}},
	{"a comma in each row is no index", "n,to\n1,Doe, Ann\n2,Roe, Bob\n", Options{}, []string{commas + "n, to", "line 2: the row has 3 cells" + ragged, "line 3: the row has 3 cells" + ragged}},
	{"a backslash before a closing quote", "\"a\",\"b\"\n\"C:\\\",\"D:\\\"\n", Options{HeaderLine: 1}, []string{commas + "a, b", `2 <> "json":{"a":"C:\\","b":"D:\\"}`}},
	{"decimal commas", "a;b\nx;1,5\ny;2,5\n", Options{HeaderLine: 1}, []string{"CSV with semicolons, header in line 1: a, b", `2 <> "json":{"a":"x","b":"1,5"}`, `3 <> "json":{"a":"y","b":"2,5"}`}},
	{"one column by id", "url\nhttp://a\n", Options{ID: "url"}, []string{commas + "url", `2 <http://a> "json":{"url":"http://a"}`}},
	{"one column by format", "name\nb\n", Options{Format: "csv"}, []string{commas + "name", `2 <> "json":{"name":"b"}`}},
	{"one column with a comma", "a\nb\nc, d\ne\n", Options{HeaderLine: 1}, []string{commas + "a", `2 <> "json":{"a":"b"}`,
		"line 3: the row has 2 cells; want 1 as in the header in line 1: add --delimiter tab if ',' is part of the cell, or set --header-line", `4 <> "json":{"a":"e"}`}},
	{"numbers as names", "1,\x1b\na,b\n", Options{HeaderLine: 1}, []string{commas + `1, "\x1b"`, `2 <> "json":{"1":"a","\u001b":"b"}`}},
	{"bad rows", "a,b\n1\n1,2,3\n1,2,\n1, \"2\"\n\ufeffa,b\n1,2\n1,\"2\n3,4\n", Options{}, []string{commas + "a, b",
		"line 2: the row has 1 cell" + short, "line 3: the row has 3 cells" + ragged, "line 4: the row has 3 cells" + ragged,
		"line 5: a cell has a stray quote" + quoting,
		"line 6: the row repeats the header; want one header: remove this row",
		`7 <> "json":{"a":"1","b":"2"}`,
		"stop: line 8: a quoted cell is not closed, or has text after its closing quote" + quoting}},
	{"a quote in a cell", "sku,name\n1,27\" monitor\n2,\"a, \"\"b\"\"\"\n3,37°36'37.8\"N 121°2'17.9\"W\n", Options{}, []string{commas + "sku, name",
		`2 <> "json":{"sku":"1","name":"27\" monitor"}`, `3 <> "json":{"sku":"2","name":"a, \"b\""}`, `4 <> "json":{"sku":"3","name":"37°36'37.8\"N 121°2'17.9\"W"}`}},
	{"a quote in a name", "sku;size in \"\n1;27\n", Options{}, []string{`CSV with semicolons, header in line 1: sku, "size in \""`, `2 <> "json":{"sku":"1","size in \"":"27"}`}},
	{"years as names", "country,2019,2020\nPeru,3000,7\nChad,1.5,\n", Options{HeaderLine: 1}, []string{commas + "country, 2019, 2020",
		`2 <> "json":{"country":"Peru","2019":"3000","2020":"7"}`, `3 <> "json":{"country":"Chad","2019":"1.5","2020":""}`}},
	{"no header", "\nann;Rome, IT\n\nbob\nname;city\n", Options{Columns: []string{"name", " city"}, ID: "name"}, []string{"CSV with semicolons, --columns: name, city",
		`2 <ann> "json":{"name":"ann","city":"Rome, IT"}`,
		"line 4: the row has 1 cell; want 2 as in --columns: add a ';' for each missing cell, or correct --columns",
		"line 5: the row repeats the header; want one header: remove this row"}},
	{"no header and a broken first row", "\"a,b\n", Options{Columns: []string{"a", "b"}}, []string{"CSV with commas, --columns: a, b",
		"stop: line 1: a quoted cell is not closed, or has text after its closing quote" + quoting}},
	{"a quote in a cell between tabs", "a\tb\nA 27\" monitor\t\"x\"\"\ny\t\"\nsay \"hi\"\t{\"n\":1}\n", Options{HeaderLine: 1}, []string{tabs + "a, b",
		`2 <> "json":{"a":"A 27\" monitor","b":"x\"\ny\t"}`, `4 <> "json":{"a":"say \"hi\"","b":"{\"n\":1}"}`}},
	{"a quote in a name between tabs", "item\tsize (\")\nmonitor\t27\"\n", Options{HeaderLine: 1}, []string{tabs + `item, "size (\")"`,
		`2 <> "json":{"item":"monitor","size (\")":"27\""}`}},
	{"an unclosed quote between tabs swallows no row", "a\tb\n1\t2\n1\t\"big\n2\t27\" wide\n", Options{}, []string{tabs + "a, b", `2 <> "json":{"a":"1","b":"2"}`,
		"stop: line 3: a quoted cell is not closed, or has text after its closing quote" + quoting}},
	{"ids in CSV", "a,b\n,x\n1.23E+11,x\n 12e45,x\n", Options{ID: "a"}, []string{commas + "a, b",
		"line 2: the id is empty; want one for every job",
		`line 3: the id "1.23E+11" looks rounded by a spreadsheet; want all its digits: export the column as text`,
		`4 <12e45> "json":{"a":" 12e45","b":"x"}`}},
	{"a Unicode space is part of an id", "a,b\nx\u3000,y\n", Options{ID: "a"}, []string{commas + "a, b",
		"2 <x\u3000> \"json\":{\"a\":\"x\u3000\",\"b\":\"y\"}"}},
	{"only a header", "a,b\n", Options{HeaderLine: 1}, []string{commas + "a, b", "stop: the file has no jobs; want at least one, or --allow-empty"}},
	{"lines", "a, \"b\"\r\n \n\n{c", Options{Format: "lines"}, []string{"lines of text", `1 <> "text":"a, \"b\""`, `4 <> "text":"{c"`}},

	{"series", "{\"b\": 1.50, \"a\": \"<\"}\n\n{\n\"n\": 12345678901234567890\n} 7\n\ufeff\"x\"", Options{}, []string{plain,
		`1 <> "json":{"b":1.50,"a":"<"}`, `3 <> "json":{"n":12345678901234567890}`, `5 <> "json":7`, `6 <> "json":"x"`}},
	{"array", "\n[\n {\n  \"a\": 1\n },\n 2\n\n ,[3]\n]\n", Options{}, []string{array, `3 <> "json":{"a":1}`, `6 <> "json":2`, `8 <> "json":[3]`}},
	{"one object", `{"a":1,"tags":["x"]}`, Options{}, []string{plain, `1 <> "json":{"a":1,"tags":["x"]}`}},
	{"one nested object", `{"to":{"name":"ann"}}`, Options{}, []string{plain, `1 <> "json":{"to":{"name":"ann"}}`}},
	{"unlike objects", `{"in":{"q":1},"how":{"n":2}}`, Options{}, []string{plain, `1 <> "json":{"in":{"q":1},"how":{"n":2}}`}},
	{"wrapper as one job", `{"items":[{}]}`, Options{Format: "json"}, []string{plain, `1 <> "json":{"items":[{}]}`}},
	{"series of arrays", "[1]\n[2]", Options{Format: "json"}, []string{plain, `1 <> "json":[1]`, `2 <> "json":[2]`}},
	{"two arrays", "[1]\n[2]", Options{}, []string{array, `1 <> "json":1`,
		"stop: line 2: there is more after the array; want one array, or --format json if each array is a payload"}},
	{"array without an end", "[1,\n2\n", Options{}, []string{array, `1 <> "json":1`, `2 <> "json":2`, "stop: line 2" + cutOff}},
	{"NaN", "{}\n{\"a\": -Infinity}\n", Options{}, []string{plain, `1 <> "json":{}`,
		"stop: line 2: invalid character 'I' in numeric literal; JSON has no NaN, Infinity or None, so write null; want valid JSON, or --format if the file is not JSON"}},
	{"broken line", "{}\n{\"a\":1\n{}\n", Options{}, []string{plain, `1 <> "json":{}`,
		"stop: line 3: invalid character '{' after object key:value pair (reading from line 2); want valid JSON, or --format if the file is not JSON"}},
	{"ids in JSON", `{"x":{"k":1},"k":12345678901234567890}
{"\u006b":"a\",b"}
{"k":null}
{"k":1.5}
{"k":""}
{"K":1}
{"k":1,"k":2}
{"k":"\ud800"}
3`, Options{ID: "k"}, []string{plain,
		`1 <12345678901234567890> "json":{"x":{"k":1},"k":12345678901234567890}`, `2 <a",b> "json":{"\u006b":"a\",b"}`,
		`line 3: the id is "null"; want a string or an integer`, `line 4: the id is "1.5"; want a string or an integer`,
		"line 5: the id is empty; want one for every job",
		`line 6: the object has no "k"; want the field that --id names (it has: K)`,
		`line 7: the object has "k" twice; want one id`,
		"line 8: the id \"\ufffd\" has a damaged character; want valid Unicode",
		`line 9: the value is "3"; want an object`}},

	{"batch", "{\"text\":\"a\", \"id\":1, \"header\":{\"id\":2}}\n{\"json\":[1.0]}\n{\"id\":3}\n{\"to\":1}\n[]", Options{}, []string{"JSON values" + batchLines,
		`1 <1> "text":"a","header":{"id":2}`, `2 <> "json":[1.0]`,
		`line 3: the object has no payload; want "json", "text" or "base64"`,
		`line 4: the first object is a batch line, but this one has "to"` + choose,
		`line 5: the value is "[]"; want an object`}},
	{"batch array", "[\n{\n\"id\": \"a\",\n\"json\": [{}]\n}\n]", Options{}, []string{"JSON array" + batchLines, `2 <a> "json":[{}]`}},
	{"batch by flag", `{"json":1,"new":2}`, Options{Format: "batch"}, []string{"JSON values" + batchLines, `1 <> "json":1,"new":2`}},
	{"text as data by flag", `{"id":1,"text":"a"}`, Options{Format: "json", ID: "id"}, []string{plain, `1 <1> "json":{"id":1,"text":"a"}`}},
	{"option by flag", `{"text":"a","priority":"high"}`, Options{Format: "batch"}, []string{"JSON values" + batchLines, `1 <> "text":"a","priority":"high"`}},
	{"option as data by flag", `{"text":"a","priority":"high"}`, Options{Format: "json"}, []string{plain, `1 <> "json":{"text":"a","priority":"high"}`}},
	{"option as data by id", `{"k":1,"text":"a","priority":1}`, Options{ID: "k"}, []string{plain, `1 <1> "json":{"k":1,"text":"a","priority":1}`}},
	{"group as data", `{"to":1,"group":"a"}`, Options{}, []string{plain, `1 <> "json":{"to":1,"group":"a"}`}},
	{"group as option or data", `{"text":"x","group":"a"}`, Options{}, []string{`stop: line 1: "group" beside "text" can be an option of the job or data` + choose}},
	{"group by a field", `{"to":1,"text":"x","group":7} {"to":2} {"group":null}`, Options{GroupBy: "group"}, []string{
		plain, `1 <@7> "json":{"to":1,"text":"x","group":7}`,
		`line 1: the object has no "group"; want the field that --group-by names (it has: to)`, `line 1: the group is "null"; want a string or an integer`,
	}},
	{"group by a field of a batch line", `{"text":"x","group":"a"}`, Options{GroupBy: "group"}, []string{
		`stop: line 1: the object looks like a batch line, which has its own "group"; want no --group-by, or --format json to submit whole objects`,
	}},
	{"group by a column", "n,tenant\n1, müller\n2,\n3,1.2E+11\n", Options{GroupBy: "tenant"}, []string{
		commas + "n, tenant", `2 <@müller> "json":{"n":"1","tenant":" müller"}`,
		`line 3: the group is ""; want 1 to 128 bytes of printable UTF-8 text, such as a tenant's name`,
		`line 4: the group "1.2E+11" looks rounded by a spreadsheet; want all its digits: export the column as text`,
	}},
	{"group by an unknown column", clean, Options{GroupBy: "x"}, []string{`stop: --group-by is "x"; want a column of the header in line 1: order, to`}},
	{"lane as data beside a text", `{"text":"a","lane":"left"}{"text":"b","lane":2,"speed":3}`, Options{}, []string{plain, `1 <> "json":{"text":"a","lane":"left"}`, `1 <> "json":{"text":"b","lane":2,"speed":3}`}},
	{"lane as a column", "to,lane\nann,left\n", Options{HeaderLine: 1}, []string{`CSV with commas, header in line 1: to, lane`, `2 <> "json":{"to":"ann","lane":"left"}`}},
	{"lane in a batch line", `{"json":1,"lane":"mails"}`, Options{}, []string{"JSON values" + batchLines, `1 <> "json":1,"lane":"mails"`}},
	{"a tag as data beside a text", `{"text":"a","tag":"noun"}{"text":"b","after":1,"unique_key":2}`, Options{}, []string{plain, `1 <> "json":{"text":"a","tag":"noun"}`, `1 <> "json":{"text":"b","after":1,"unique_key":2}`}},
	{"a tag as data beside an id", `{"id":1,"text":"a","after":"b","uniqueKey":"c"}`, Options{ID: "id"}, []string{plain, `1 <1> "json":{"id":1,"text":"a","after":"b","uniqueKey":"c"}`}},
	{"a tag as a column", "tag,after,uniqueKey\na,b,c\n", Options{Format: "csv"}, []string{commas + `tag, after, uniqueKey`, `2 <> "json":{"tag":"a","after":"b","uniqueKey":"c"}`}},
	{"a tag in a batch line", `{"json":1,"tag":"a"}`, Options{}, []string{"JSON values" + batchLines, `1 <> "json":1,"tag":"a"`}},
	{"option without a payload", `{"to":1,"priority":"high"}`, Options{}, []string{plain, `1 <> "json":{"to":1,"priority":"high"}`}},
	{"options after json", `{"json":1,"runAt":"1h"}{"text":"a","runAt":"1h"}`, Options{}, []string{"JSON values" + batchLines, `1 <> "json":1,"runAt":"1h"`, `1 <> "text":"a","runAt":"1h"`}},
	{"text among data", `{"to":1,"text":"a"}`, Options{}, []string{plain, `1 <> "json":{"to":1,"text":"a"}`}},
}

func TestJobsAndLineErrors(t *testing.T) {
	for _, c := range files {
		t.Run(c.name, func(t *testing.T) {
			require.Equal(t, c.want, transcript(strings.NewReader(c.file), c.o))
			require.Equal(t, c.want, transcript(iotest.OneByteReader(strings.NewReader(c.file)), c.o))
		})
	}
}

const columnsOfTable = `line 1: the file is one object, which could be a table of columns; want an object for each row, ` +
	`as to_json(orient="records") of pandas writes, or --format json to submit the file as one job`

var refusals = []struct {
	file string
	o    Options
	want string
}{
	{clean, Options{Format: "xml"}, `--format is "xml"; want csv, json, batch or lines`},
	{clean, Options{Encoding: "x"}, `--encoding is "x"; want a name such as utf-8, utf-16le or windows-1252`},
	{clean, Options{Delimiter: ";;"}, `--delimiter is ";;"; want tab, or one character other than a quote or a line end`},
	{clean, Options{HeaderLine: -1}, "--header-line is -1; want a line number from 1"},
	{clean, Options{HeaderLine: 9}, "line 9" + noHeader},
	{clean, Options{Format: "json", Delimiter: ";"}, "--delimiter, --header-line and --columns are for CSV; want none of them with --format json"},
	{clean, Options{Columns: []string{"a"}, HeaderLine: 1}, "--columns is for a file without a header; want no --header-line with it"},
	{clean, Options{Columns: []string{"a", "b", "a"}}, "--columns is a, b, a; want a different name for each column"},
	{clean, Options{Format: "lines", ID: "a"}, "--id is for CSV and plain JSON; want no --id with --format lines"},
	{clean, Options{ID: "Order"}, `--id is "Order"; want a column of the header in line 1: order, to`},

	{"\ufeff \n", Options{}, ErrNoJobs.Error()},
	{"PK\x03\x04", Options{}, "the file is an xlsx workbook or a zip archive; want CSV or JSON: save it as CSV, or unpack it"},
	{zipped("%PDF-1.7"), Options{}, "the file is a PDF; want CSV or JSON: export the data as CSV"},
	{"\x89PNG\r\n\x1a\n\x00", Options{}, "the file is binary; want CSV or JSON, or --encoding if it is text"},
	{"a\x00,\x00b\x00", Options{}, "line 1: the file has a zero byte, so it is binary or in another encoding; want text, or --encoding such as utf-16le"},
	{"\xff\xfe\x00\x00a\x00\x00\x00", Options{}, "the file is in UTF-32; want CSV or JSON: save it as UTF-8"},
	{"a,b\n1,\x00", Options{}, "line 2: the file has a zero byte, so it is binary or in another encoding; want text, or --encoding such as utf-16le"},
	{"a,b\n1,Zo\xeb\n", Options{}, "line 2: the text is not valid UTF-8; want --encoding with the file's encoding, such as windows-1252"},
	{"\xff\xfea\x00b", Options{}, "line 1: the text is not valid UTF-16; want --encoding with the file's encoding, such as windows-1252"},
	{zipped(clean)[:30], Options{}, "the gzip data is cut off or damaged (unexpected EOF); want a complete copy of the file"},
	{"<?xml?>", Options{}, "the file looks like XML or HTML; want CSV or JSON (--format csv reads it as CSV)"},
	{"- a: 1\n  b: [x, y]\n", Options{}, "line 1: the file looks like YAML; want CSV or JSON: convert it, for example with yq -o json"},
	{"jobs:\n- a: \"x\"\n", Options{}, "line 1: the file looks like YAML; want CSV or JSON: convert it, for example with yq -o json"},
	{"```json\n{}\n```", Options{}, "line 1: \"```json\" is a comment or a Markdown fence; want only the data: remove such lines"},

	{strings.Repeat("a", 99) + "\nb\n", Options{}, `line 1: "` + strings.Repeat("a", 64) + `" could be a column's name or the first job; ` +
		"want --header-line 1 if it is the name, or --format lines if it is a job, or --delimiter if it has several columns"},
	{"Ann,17\nBob,18\n", Options{}, `line 1: "Ann,17" could be the header, a title or the first job; want --header-line 1 if it is the header, ` +
		"--header-line 2 if the header is there, or --columns NAME,NAME,... if the file has no header"},
	{"ann,Rome\n", Options{}, `line 1: "ann,Rome" could be the header or the only job; want --header-line 1 if it is the header, ` +
		"or --columns NAME,NAME,... if the file has no header"},
	{"a;b,c\nx;1,5\n", Options{}, "line 1: both ',' and ';' could separate the columns; want --delimiter"},
	{"a, \"b\"\nc,d\ne,f\n", Options{}, "line 1" + noHeader},
	{"\"\"\n", Options{}, ErrNoJobs.Error()},
	{"{}", Options{Trim: true}, "--trim and --keep-empty-rows are for CSV; want neither with JSON values"},
	{"a,a\n1,2\n", Options{}, `line 1: two columns are named "a"; want different names, or --header-line if this is not the header`},

	{"[]", Options{}, ErrNoJobs.Error()},
	{"{\n\"a\":", Options{}, "line 2" + cutOff},
	{`{"items":[1]}`, Options{}, `line 1: the file is one object with a list in "items"` + wrapper},
	{`{"n":1,"data":{"m":2,"rows":[{}]}}`, Options{}, `line 1: the file is one object with a list in "data.rows"` + wrapper},
	{`{"prompt":{"0":"a","1":"b"}}`, Options{}, columnsOfTable},
	{`{"0":{"prompt":"a"},"1":{"prompt":"b"}}`, Options{}, columnsOfTable},
	{`{"prompt":["a","b"],"n":[1,2]}`, Options{}, columnsOfTable},
	{`{"json":1,"Id":2}`, Options{}, `line 1: the object has "json" like a batch line, but also "Id"` + choose},
	{`{"id":1,"text":"a"}`, Options{ID: "id"}, "line 1: the object looks like a batch line, which needs no --id" + choose},
}

func TestRefusedFiles(t *testing.T) {
	for _, c := range refusals {
		require.Equal(t, []string{"stop: " + c.want}, transcript(strings.NewReader(c.file), c.o), "%q", c.file)
	}
}

// A read error after the part that detection sees must not pass for the end of the file, or for a short last job.
func TestAFieldThatCanBeAnOptionOrDataNeedsAFormat(t *testing.T) {
	for file, want := range map[string]string{
		`{"text":"hi","priority":"high"}`:                     `line 1: "priority" beside "text"`,
		`[{"id":1,"base64":"","deadline":"Friday"}]`:          `line 1: "deadline" beside "base64"`,
		`{"text":"hi","run_at":"1h"}`:                         `line 1: "run_at" beside "text"`,
		`{"text":"hi","runAt":"1h","priorty":"low"}`:          `line 1: "runAt" beside "text"`,
		`{"text":"a"}` + "\n" + `{"text":"b","timeout":"1h"}`: `line 2: "timeout" beside "text"`,
		`{"jsno":1}` + "\n" + `{"json":2,"runAt":"1h"}`:       `line 2: "runAt" beside "json"`,
	} {
		got := transcript(strings.NewReader(file), Options{})
		require.Contains(t, got[len(got)-1], want+" can be an option of the job or data"+choose)
	}
}

func TestLateReadErrorIsFinal(t *testing.T) {
	row := `"` + strings.Repeat("x", headBytes/2) + "\"\n"
	for format, start := range map[string]string{"csv": "text\n", "json": "1\n", "lines": "a\n"} {
		in := io.MultiReader(strings.NewReader(start+row+row+row+"123456789"), iotest.ErrReader(errors.New("disk failed")))
		got := transcript(in, Options{Format: format})
		require.Equal(t, "stop: line 5: disk failed", got[len(got)-1], format)
		require.Equal(t, "4 ", got[len(got)-2][:2], format)
	}
}

// repeated is a file without an end.
type repeated struct {
	text   string
	offset int
}

func (r *repeated) Read(p []byte) (int, error) {
	n := copy(p, r.text[r.offset:])
	r.offset = (r.offset + n) % len(r.text)
	return n, nil
}

func TestUnclosedQuoteInAnEndlessFile(t *testing.T) {
	in := io.MultiReader(strings.NewReader("a,b\n\n1,\""), &repeated{text: strings.Repeat("x", 4000) + "\n"})
	require.Equal(t, []string{commas + "a, b",
		"stop: line 3: the row, value or line has 64 MiB or more; want less: look for an unclosed quote, or an object around all jobs",
	}, transcript(in, Options{HeaderLine: 1}))
}

func TestJobThatGrowsTooLargeAsJSON(t *testing.T) {
	in := strings.NewReader(strings.Repeat("\x01", MaxJobBytes/len(`\u0001`)+1))
	require.Equal(t, []string{"lines of text", "stop: line 1: the job has 64 MiB or more as JSON; want less"}, transcript(in, Options{Format: "lines"}))
}

func TestARowOfEndlessCells(t *testing.T) {
	in := io.MultiReader(strings.NewReader("a,b\n1,2\n"), &repeated{text: strings.Repeat(",", 4000)})
	got := transcript(in, Options{})
	require.Equal(t, "stop: line 3: the row has more than 2000000 cells; want fewer: check the delimiter and the line ends", got[len(got)-1])
}

// The ids and the results files of earlier releases depend on each byte of a payload.
func TestALongCellIsEncodedLikeAShortOne(t *testing.T) {
	const text = "é€😀\"\\<\x01\u2028"
	got := transcript(strings.NewReader(strings.Repeat(text, partBytes)), Options{Format: "lines"})
	require.True(t, got[1] == `1 <> "text":"`+strings.Repeat(`é€😀\"\\<\u0001\u2028`, partBytes)+`"`)
}

func TestOnlyWhatNoProducerAcceptsIsTooLarge(t *testing.T) {
	for _, c := range []struct {
		format, start, end string
		fits               int // so many letters between them
	}{
		{"csv", "text\n", "\n", MaxPayloadBytes - len(`{"text":""}`)},
		{"lines", "", "\"\n", MaxPayloadBytes - 1},
		{"batch", `{"text":"\u0041`, `"}`, MaxPayloadBytes - 1},
		{"batch", `{"base64":"\n`, `"}`, MaxPayloadBytes/3*4 + 1},
	} {
		for more := range 2 {
			r, err := NewReader(strings.NewReader(c.start+strings.Repeat("A", c.fits+more)+c.end), Options{Format: c.format})
			require.NoError(t, err)
			j, err := r.Next()
			require.NoError(t, err)
			require.Equal(t, more == 1, j.TooLarge, c.start)
		}
	}
}

func FuzzJobsAreBatchLines(f *testing.F) {
	for _, c := range files {
		f.Add(c.file, c.o.Format, c.o.ID, c.o.GroupBy, c.o.Encoding, c.o.Delimiter, c.o.HeaderLine)
	}
	for _, c := range refusals {
		f.Add(c.file, c.o.Format, c.o.ID, c.o.GroupBy, c.o.Encoding, c.o.Delimiter, c.o.HeaderLine)
	}
	f.Fuzz(func(t *testing.T, file, format, id, group, encoding, delimiter string, header int) {
		r, err := NewReader(strings.NewReader(file), Options{Format: format, ID: id, GroupBy: group, Encoding: encoding, Delimiter: delimiter, HeaderLine: header})
		if err != nil {
			return
		}
		for last := 1; ; {
			job, err := r.Next()
			if _, ok := errors.AsType[*LineError](err); ok {
				continue
			}
			if err != nil {
				_, again := r.Next()
				require.Equal(t, err, again)
				return
			}
			line := "{" + string(job.Members) + "}"
			require.True(t, json.Valid([]byte(line)) && utf8.ValidString(line) && !strings.ContainsAny(line, "\r\n"), line)
			require.True(t, id == "" || job.ID != "")
			require.GreaterOrEqual(t, job.Line, last)
			last = job.Line
		}
	})
}

// BenchmarkNext reads one job in each operation.
func BenchmarkNext(b *testing.B) {
	for _, c := range []struct{ name, header, row string }{
		{"CSV", "order,to,subject,amount,due\n", "4711,ann@example.com,\"Hello, Zoë\",12.50,2026-01-02\n"},
		{"JSON", "", `{"order":4711,"to":"ann@example.com","subject":"Hello, Zoë","amount":12.50,"due":"2026-01-02"}` + "\n"},
	} {
		b.Run(c.name, func(b *testing.B) {
			r, err := NewReader(io.MultiReader(strings.NewReader(c.header), &repeated{text: strings.Repeat(c.row, 1000)}), Options{ID: "order"})
			require.NoError(b, err)
			b.ReportAllocs()
			for b.Loop() {
				if _, err := r.Next(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestDataThatMayBeAnOptionGetsAWarning(t *testing.T) {
	for file, warnings := range map[string]int{`{"text":"a","lane":"left"}`: 1, `{"text":"a","tag":"noun"}`: 1, `{"text":"a","lane":"left","speed":3}`: 0} {
		r, err := NewReader(strings.NewReader(file), Options{})
		require.NoError(t, err)
		require.Len(t, r.Warnings(), warnings, file)
	}
}
