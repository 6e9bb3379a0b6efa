package postgres

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzURL checks that no reason and no public URL has the password. It stops before pgx, which opens the files that a URL names.
func FuzzURL(f *testing.F) {
	f.Add(`export URL="jdbc:postgresql://u:p@[::1]:5432,b/db?ssl=true&password=p"`)
	f.Add("host/db?sslaccept=strict&options=-c a%3Db --c%3Dd")
	f.Add("cG9zdGdyZXM6Ly9h")
	f.Add("Cg==") // a line feed in base64
	f.Add("=")
	f.Fuzz(func(t *testing.T, text string) {
		const password = "Zq7hunter2"
		if strings.Contains(text, password) {
			return
		}
		for _, address := range []string{text, "postgres://u:" + password + "@" + text, "postgres://h/db?" + text + "&password=" + password} {
			whole, public, reason := readURL(address)
			require.NotEqual(t, public == "", reason == "")
			if reason == "" {
				_, reason = translate(whole)
			}
			require.NotContains(t, public+reason, password)
		}
		_, others := splitOptions(text)
		require.LessOrEqual(t, len(others), len(text))
	})
}

// FuzzSerializedQueue checks that a queue which was read can be written and read again, with the same flow.
func FuzzSerializedQueue(f *testing.F) {
	f.Add(`{"url":"postgres://u@h/db?sslmode=disable","flow":"shop/jobs","loadBudget":1}`)
	f.Fuzz(func(t *testing.T, text string) {
		var first, second Queue
		if first.UnmarshalBinary([]byte(magic+text)) != nil {
			return
		}
		data, err := first.MarshalBinary()
		require.NoError(t, err)
		require.NoError(t, second.UnmarshalBinary(data))
		require.Equal(t, first.address.flow, second.address.flow)
		require.Equal(t, first.budget, second.budget)
	})
}
