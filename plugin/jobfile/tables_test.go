package jobfile

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// bodies returns the bodies of a file's jobs, and its warnings.
func bodies(t *testing.T, file string, o Options) (all, warnings []string) {
	t.Helper()
	r, err := NewReader(strings.NewReader(file), o)
	require.NoError(t, err)
	for {
		j, err := r.Next()
		if errors.Is(err, io.EOF) {
			return all, r.Warnings()
		}
		require.NoError(t, err)
		body, _ := j.Body()
		all = append(all, string(body))
	}
}

func TestTablesOfPandasAndRLoseNoRow(t *testing.T) {
	const (
		named    = `{"":"first","prompt":"a cat"} {"":"second","prompt":"a dog"}`
		numbered = `{"":"1","prompt":"a cat"} {"":"2","prompt":"a dog"}`
		two      = `{"":"a","prompt":"a cat","n":"NA"} {"":"b","prompt":"a dog","n":"2"}`
	)
	for name, c := range map[string]struct {
		file string
		o    Options
		want string
	}{
		"index of text":                {",prompt\nfirst,a cat\nsecond,a dog\n", Options{HeaderLine: 1}, named},
		"index of numbers":             {",prompt\n1,a cat\n2,a dog\n", Options{HeaderLine: 1}, numbered},
		"index with tabs":              {"\tprompt\nfirst\ta cat\nsecond\ta dog\n", Options{HeaderLine: 1}, named},
		"index levels":                 {",,prompt\na,x,cat\na,y,dog\n", Options{ID: "prompt"}, `{"":"a","column2":"x","prompt":"cat"} {"":"a","column2":"y","prompt":"dog"}`},
		"one named level":              {"k,,prompt\na,x,cat\n", Options{HeaderLine: 1}, `{"k":"a","column2":"x","prompt":"cat"}`},
		"series":                       {",0\n0,cat\n1,dog\n", Options{}, `{"":"0","0":"cat"} {"":"1","0":"dog"}`},
		"empty last name":              {"name,\nAnn,vip\nBob,\nCy,\n", Options{HeaderLine: 1}, `{"name":"Ann","column2":"vip"} {"name":"Bob"} {"name":"Cy"}`},
		"index and that":               {",name,\n0,Ann,vip\n", Options{}, `{"":"0","name":"Ann","column3":"vip"}`},
		"no first number":              {"name,n\nAnn,\nBob,2\nCy,3\n", Options{}, `{"name":"Ann","n":""} {"name":"Bob","n":"2"} {"name":"Cy","n":"3"}`},
		"one column":                   {"prompt\ncat; red\n\"\"\ndog\n", Options{Format: "csv"}, `{"prompt":"cat; red"} {"prompt":""} {"prompt":"dog"}`},
		"a last cell with ;":           {"prompt\ncat\na;b;c\n", Options{Format: "csv"}, `{"prompt":"cat"} {"prompt":"a;b;c"}`},
		"one column by name":           {"Image URL\nhttp://a\n", Options{Name: "a.CSV.gz"}, `{"Image URL":"http://a"}`},
		"a missing value":              {"prompt\n\"\"\na|b\na cat\n", Options{Name: "a.csv"}, `{"prompt":""} {"prompt":"a|b"} {"prompt":"a cat"}`},
		"another script":               {"prompt\n一只猫\n", Options{Name: "a.csv"}, `{"prompt":"一只猫"}`},
		"a missing id":                 {"url\n\"\"\na\n", Options{ID: "url"}, `{"url":"a"}`},
		"margin and gap":               {",name\n,\n,ann\n,bob\n", Options{HeaderLine: 1}, `{"name":"ann"} {"name":"bob"}`},
		"title above a gap in numbers": {"Report,\nname,n\nann,\nbob,2\n", Options{}, `{"name":"ann","n":""} {"name":"bob","n":"2"}`},
		"title above words":            {"Orders 2026,\nto,subject\nann,\n", Options{}, `{"to":"ann","subject":""}`},
		"a tab in each row":            {"id,to,c\nx\ty,z,w\n", Options{}, `{"id":"x\ty","to":"z","c":"w"}`},
		"empty row":                    {"a,b\n,\nx,y\n", Options{KeepEmptyRows: true, HeaderLine: 1}, `{"a":"","b":""} {"a":"x","b":"y"}`},
		"comments":                     {"# Exported today\nname,city\nann,rome\n", Options{}, `{"name":"ann","city":"rome"}`},
		"write.csv":                    {"\"\",\"prompt\"\n\"first\",\"a cat\"\n\"second\",\"a dog\"\n", Options{HeaderLine: 1}, named},
		"numbered by R":                {"\"\",\"prompt\"\n\"1\",\"a cat\"\n\"2\",\"a dog\"\n", Options{}, numbered},
		"filtered":                     {",name,city\n7,ann,rome\n", Options{}, `{"":"7","name":"ann","city":"rome"}`},
		"write.csv2":                   {"\"\";\"x\"\n\"1\";1,5\n\"2\";NA\n", Options{}, `{"":"1","x":"1,5"} {"":"2","x":"NA"}`},
		"write.table":                  {"\"prompt\" \"n\"\n\"a\" \"a cat\" NA\n\"b\" \"a dog\" 2\n", Options{HeaderLine: 1}, two},
		"one name":                     {"\"prompt\"\n\"first\" \"a cat\"\n\"second\" \"a dog\"\n", Options{HeaderLine: 1}, named},
		"with commas":                  {"\"prompt\"\n\"1\",\"a cat\"\n\"2\",\"a dog\"\n", Options{}, numbered},
		"without quotes":               {"prompt\tn\na\ta cat\tNA\nb\ta dog\t2\n", Options{HeaderLine: 1}, two},
		"no title, by flag":            {"prompt\nfirst\ta cat\nsecond\ta dog\n", Options{HeaderLine: 1}, named},
		"escaped quotes":               {"\"prompt\"\n\"1\" \"say \\\"hi\\\"\"\n", Options{}, `{"":"1","prompt":"say \"hi\""}`},
	} {
		t.Run(name, func(t *testing.T) {
			got, _ := bodies(t, c.file, c.o)
			require.Equal(t, c.want, strings.Join(got, " "))
		})
	}
}

func TestATitleIsSkippedWithAWarning(t *testing.T) {
	const table, want = "name,city\nann,Rome\nbob,Oslo\n", `{"name":"ann","city":"Rome"} {"name":"bob","city":"Oslo"}`
	for name, c := range map[string]struct {
		file string
		o    Options
		want string
	}{
		"short":                    {"Our best customers\n" + table, Options{}, want},
		"from a spreadsheet":       {"Customers,\n,\n" + table, Options{}, want},
		"with ids":                 {"Customers,\n" + table, Options{ID: "city"}, want},
		"two titles":               {"Customers 2026\nMarch\n" + table, Options{}, want},
		"with a margin":            {",Customers,\n,name,city\n,ann,Rome\n,bob,Oslo\n", Options{ID: "name"}, want},
		"at the right, with ids":   {",Customers\n" + table, Options{ID: "name"}, want},
		"at the right, and groups": {",Customers\n" + table, Options{GroupBy: "city"}, want},
		"at the right of numbers":  {",Customers\nname,age\nann,30\n", Options{}, `{"name":"ann","age":"30"}`},
		"two above a margin":       {",Customers\n,March\n,name,city\n,ann,Rome\n,bob,Oslo\n", Options{ID: "name"}, want},
		"left and right":           {"Customers,\n,March\n" + table, Options{ID: "name"}, want},
		"a year at the right":      {",2026\n" + table, Options{ID: "name"}, want},
	} {
		t.Run(name, func(t *testing.T) {
			for _, delimiter := range []string{",", ";", "\t", "|"} {
				got, warnings := bodies(t, strings.ReplaceAll(c.file, ",", delimiter), c.o)
				require.Equal(t, c.want, strings.Join(got, " "))
				require.Regexp(t, "^line [23] is the header.* --header-line", strings.Join(warnings, "\n"))
			}
		})
	}
}

// eachDelimiter calls a function with a file of commas, and with its forms that have other delimiters.
func eachDelimiter(file string, f func(file string)) {
	for _, delimiter := range []string{",", ";", "\t", "|"} {
		f(strings.ReplaceAll(file, ",", delimiter))
	}
}

func TestAFileWithoutAHeaderLosesNoRow(t *testing.T) {
	for _, rows := range []string{
		"ann,berlin\nbob,paris\ncy,rome\n", "Ann Lee,Berlin\nBob Ray,Paris\n", "Ann Lee,Mexico City\nBob Ray,Paris\n", `"ann","berlin"` + "\n" + `"bob","paris"`,
		"Anna,#DIV/0!\nBob,7.25\nCarl,100.00\n", "Anna,unknown\nBob,7.25\n", "Anna,absent\nBob,7.25\n", "Anna,n/a,-\nBob,7,8\n", "Anna,\nBob,7\nCy,8\n",
		",Berlin\n1,Paris\n2,Rome\n", "Anna,,\nBob,,\nCy,a,b\n", "Anna,\nBob,\n", "ann,user\nbob,admin\n", "ann,user,email\nbob,admin,sms\ncy,user,sms\n", "Boise,ID\nAustin,TX\n",
		"title,Titel\nsave,Speichern\n", "Ann,2019,2020\nBob,3000,7\n", "ann,none yet\nbob,bob@example.com\n", "ann,no mail\nbob,bob@example.com\n", "Anna,late,absent\nBob,1,2\nCy,3,absent\nDi,4,5\n",
		"Anna,no\nBob,7\n", "Anna,no date\nBob,2027-01-09\n", "Anna,price on request\nBob,7\n", "张三,北京\n李四,上海\n", "ann,berlin\n",
		"Anna,sick,excused\nBob,7,3\nCarl,100,4\nDan,2,5\n", "Anna,free,unlimited\nBob,7,3\nCarl,100,4\nDan,2,5\n", "sick,Anna,excused\n7,Bob,3\n",
		"Ann,phone\nBob,5551234\nCarl,5552222\n", "phone,Ann\n5551234,Bob\n", "Bob,email\nCarl,c@x.com\nDan,d@x.com\n", "Ann,\nBob,email\nCarl,c@x.com\nDan,d@x.com\n",
		"Ann,phone,email\nBob,555,b@x.com\n", ",phone,email\nBob,555,b@x.com\n", ",sick\n7,3\n", ",sick,excused\n7,3,1\n", "ID,Boise\nTX,Austin\n", "name,Ann\ncity,Rome\n",
		"Ann Price,Mexico City\nBob Ray,Paris\n", "Acme Company,free\nInitech,7\n",
	} {
		first, _, _ := strings.Cut(strings.ReplaceAll(rows, `"`, ""), "\n")
		cells := strings.Split(first, ",")
		eachDelimiter(rows, func(file string) {
			for _, o := range []Options{{Name: "in.csv"}, {Format: "csv"}} {
				_, err := NewReader(strings.NewReader(file), o)
				require.ErrorContains(t, err, "want --header-line 1 if it is the header", file)
				require.ErrorContains(t, err, "--columns", file)
			}
			got, _ := bodies(t, file, Options{Columns: []string{"a", "b", "c"}[:len(cells)]})
			require.Len(t, got, len(strings.Split(strings.TrimSpace(rows), "\n")), file)
			require.Contains(t, got[0], `{"a":"`+cells[0]+`","b":"`+cells[1]+`"`)
		})
	}
}

func TestAListLosesNoItem(t *testing.T) {
	for _, list := range []string{"Ann\nBob\n", "cat\na dog\n", "a cat\na dog\n", "absent\n7\n8\n", "my first image\nmy dog\n", "Ann\nSmith, Bob\nCy\nDi\n", "by phone\n555\n556\n", "no id\n7\n8\n"} {
		for _, o := range []Options{{Name: "in.csv"}, {Delimiter: "tab"}, {Format: "csv"}} {
			_, err := NewReader(strings.NewReader(list), o)
			require.ErrorContains(t, err, "want --header-line 1 if it is the name, or --format lines if it is a job", list)
		}
	}
}

func TestAUsualNameAmongWordsNeedsTheFormat(t *testing.T) {
	_, err := NewReader(strings.NewReader("order\nchaos\n"), Options{Name: "in.csv"})
	require.ErrorContains(t, err, "could be a column's name or the first job")
	got, _ := bodies(t, "order\nchaos\n", Options{Format: "csv"})
	require.Equal(t, []string{`{"order":"chaos"}`}, got)
}

func TestAnOrdinaryHeaderNeedsNoFlag(t *testing.T) {
	for _, table := range []string{
		"name,amount\nAnna,#DIV/0!\nBob,7.25\nCarl,100.00\n", "name,amount\nAnna,unknown\nBob,7.25\nCarl,100.00\n", "name,amount\nAnna,#N/A\n",
		"name,city\nann,berlin\n", "id,email\n1,a@x.com\n", "to,subject\nann,Hi\n", "text,label\ngood,yes\n", "First Name,Last Name\nAnn,Lee\n", "userId,imageUrl\nann,a.png\n",
		"item,stock\napple,15\n", "Kunde,Betrag\nAnna,7.25\n", "年齢,得点\n30,7\n", "ticket_id,assignee,status\nA-1,ann,open\n", "item,weight\n-,kg\nx,2\n",
		"from,to\nann@example.com,bob@example.com\n", "question,answer\nWhy,Because\n", "Employee ID,Order Date\nann,today\n",
	} {
		eachDelimiter(table, func(file string) {
			got, warnings := bodies(t, file, Options{})
			require.Len(t, got, strings.Count(table, "\n")-1, file)
			require.Contains(t, got[0], `{"`+strings.Split(table, ",")[0]+`":`)
			require.Empty(t, warnings)
		})
	}
}

func TestAnAmbiguousFirstLineIsRefusedUntilAFlagDecides(t *testing.T) {
	const rows, ann = "Ann,vip\nBob,new\n", `{"guest":"Ann","column2":"vip"}`
	for _, c := range []struct {
		file  string
		o     Options
		first string
	}{
		{"guest,\n" + rows, Options{HeaderLine: 1}, ann},
		{"guest,\n" + rows, Options{ID: "guest"}, ann},
		{"guest,\n" + rows, Options{GroupBy: "guest"}, ann},
		{"guest,\nAnn,\nBob,new\nCy,old\n", Options{ID: "guest"}, `{"guest":"Ann"}`},
		{"guest,\n\nAnn,vip\n\nBob,new\n", Options{HeaderLine: 1}, ann},
		{",guest\n" + rows, Options{HeaderLine: 1}, `{"":"Ann","guest":"vip"}`},
		{"Guests\nguest,rank\n" + rows, Options{ID: "rank"}, `{"guest":"Ann","rank":"vip"}`},
		{"Customers,March,\nname,city,rank\nAnn,Rome,vip\n", Options{HeaderLine: 2}, `{"name":"Ann","city":"Rome","rank":"vip"}`},
		{"Report date,Total\nname,amount\nAnn,1\nBob,2\n", Options{HeaderLine: 2}, `{"name":"Ann","amount":"1"}`},
		{"a\nb\nc\nname,city\nAnn,Rome\n", Options{HeaderLine: 4}, `{"name":"Ann","city":"Rome"}`},
	} {
		eachDelimiter(c.file, func(file string) {
			_, err := NewReader(strings.NewReader(file), Options{Name: "in.csv"})
			require.Error(t, err, file)
			require.Regexp(t, "^line 1: .*--header-line 1 if it is the header, --header-line [234] if the header is there", err.Error(), file)
			got, _ := bodies(t, file, c.o)
			require.Equal(t, c.first, got[0], file)
		})
	}
}

func TestARowAcrossTheEndOfTheHeadDoesNotDecideOnATitle(t *testing.T) {
	for _, long := range []string{strings.Repeat("x", headBytes), `"` + strings.Repeat("x\n", headBytes) + `"`} {
		table := "\nname,city\nann,Rome\n" + long + ",Oslo\n"
		got, _ := bodies(t, "Customers 2026"+table, Options{})
		require.Len(t, got, 2)
		got, _ = bodies(t, ",Customers"+table, Options{})
		require.Len(t, got, 2)
	}
}

func TestAHeaderThatCannotBeATitleGetsNoWarning(t *testing.T) {
	for file, o := range map[string]Options{",prompt\n0,cat\n1,dog\n": {}, ",prompt\na,cat\nb,dog\n": {ID: "prompt"}} {
		got, warnings := bodies(t, file, o)
		require.Len(t, got, 2)
		require.Empty(t, warnings)
	}
}

func TestWarningsNameTheFlagThatEndsThem(t *testing.T) {
	for _, c := range []struct {
		file, warning string
		o             Options
		first         string
	}{
		{"order, to\n1, ann\n2,bob \n", "line 2: .*2 in all.* --trim", Options{Trim: true}, `{"order":"1","to":"ann"}`},
		{"id,to\n,\n\nx,y\n", "line 2: .*1 in all.* --keep-empty-rows", Options{KeepEmptyRows: true}, `{"id":"","to":""}`},
		{"order,,to\n1,ann,x\n", "line 2: .* --header-line 1", Options{HeaderLine: 1}, `{"order":"1","column2":"ann","to":"x"}`},
		{"Orders\n\nto,text\nann,\n", "line 3 is the header.* --header-line 3", Options{HeaderLine: 3}, `{"to":"ann","text":""}`},
		{`{"id":1,"text":"hello"}`, "line 1: .* --format json", Options{Format: "json"}, `{"id":1,"text":"hello"}`},
		{`[{"base64":"aGk="}]`, "line 1: .* --format batch", Options{Format: "batch"}, "hi"},
	} {
		_, warnings := bodies(t, c.file, Options{Name: "in.csv"})
		require.Regexp(t, c.warning, strings.Join(warnings, "\n"))
		got, warnings := bodies(t, c.file, c.o)
		require.Equal(t, c.first, got[0])
		require.Empty(t, warnings)
	}
}

func TestHeadersOfABatchLineWin(t *testing.T) {
	h, err := ParseHeader([]string{"Kind=mail", "url = a=b,c "})
	require.NoError(t, err)
	for members, want := range map[string]string{
		`"json":{"header":1}`:           `"json":{"header":1},"header":{"kind":"mail","url":"a=b,c"}`,
		`"header":{"KIND":7},"text":""`: `"text":"","header":{"KIND":7,"url":"a=b,c"}`,
		`"text":"","header":[]`:         `"text":"","header":{"kind":"mail","url":"a=b,c"}`,
		`"header":{"kind":1,"url":2}`:   `"header":{"kind":1,"url":2}`,
	} {
		require.Equal(t, want, string(h.AddTo(Job{Members: []byte(members)}).Members))
	}
	for _, flags := range [][]string{
		{"kind"}, {"kind: mail"}, {"=a"}, {"a=1\n2"}, {"a=\xff"}, {"a=1", "A=2"}, {"Workpull-Priority=high"}, {"a=" + strings.Repeat("x", maxHeaderBytes)},
	} {
		_, err := ParseHeader(flags)
		require.ErrorContains(t, err, "; want ", "%.20q", flags)
	}
}
