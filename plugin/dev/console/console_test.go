package console

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLogLines(t *testing.T) {
	for line, want := range map[string]string{
		`{"time":"t","level":"WARN","msg":"no mail","to":"ann","n":1,"error":"a b"}`: `WARN no mail to=ann n=1 error="a b"`,
		`{"time":"t","level":"WARN","msg":"cut`:                                      `{"time":"t","level":"WARN","msg":"cut`,
		`{"to":"ann"}`:                                                               `{"to":"ann"}`,
		"\x1b[31m100%\x1b[0m\x1b[2J\r\tü":                                            "100%\\x1b[2J\\r\tü",
	} {
		var out strings.Builder
		New(&out).Log("a", line)
		require.Equal(t, " a | "+want+"\n", out.String()[len(time.TimeOnly):])
	}
}

func TestStackTraceGetsLinesOfItsOwn(t *testing.T) {
	require.Equal(t, []string{`ERROR panic stack="goroutine 1:" job=a`, "    main.f()", "    \tmain.go:7"},
		readable(`{"time":"t","level":"ERROR","msg":"panic","stack":"goroutine 1:\nmain.f()\n\tmain.go:7\n","job":"a"}`))
}

func TestWrap(t *testing.T) {
	require.Equal(t, []string{"a bü", "c", "longer", "d"}, Wrap("a bü c longer d", 4))
	require.Empty(t, Wrap("", 4))
}

func TestTableFitsTheTerminalAndIsErased(t *testing.T) {
	var out strings.Builder
	c := &Console{to: &out, size: func() (int, int) { return 14, 3 }}
	c.Table([]string{"a row that is too long", "b", "c"})
	c.Table(nil)
	require.Equal(t, wrapOff+"a row that is…\n… 2 more lines\n"+wrapOn+"\r\x1b[2A\x1b[J", out.String())
}

func TestFileGetsOnlyChangedTablesAndNotOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		c := New(&out)
		c.Table([]string{"a"})
		c.Table([]string{"b"})
		for range 2 {
			time.Sleep(plainInterval)
			c.Table([]string{"c"})
		}
		require.Equal(t, "a\n\nc\n\n", out.String())
	})
}
