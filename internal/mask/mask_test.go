package mask

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSecretsAreHiddenAndOrdinaryErrorsStay(t *testing.T) {
	var cases struct {
		Environment map[string]string
		Masked      [][2]string
		Unchanged   []string
	}
	data, err := os.ReadFile("testdata/cases.json")
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(data, &cases))
	secrets := InEnvironment(cases.Environment)
	for _, c := range cases.Masked {
		assert.Equal(t, c[1], secrets.Text(c[0]))
		assert.Equal(t, c[1], secrets.Text(c[1]), "a text can be masked twice")
	}
	for _, text := range cases.Unchanged {
		assert.Equal(t, text, secrets.Text(text))
	}
}

func TestAMaskedErrorKeepsItsCause(t *testing.T) {
	secrets := Secrets{"hunter2"}
	err := secrets.Error(fmt.Errorf("log in with hunter2: %w", fs.ErrPermission))
	require.EqualError(t, err, "log in with ***: permission denied")
	require.ErrorIs(t, err, fs.ErrPermission)
	require.NoError(t, secrets.Error(nil))
	require.EqualError(t, secrets.Error((*fs.PathError)(nil)), "<nil>")
}
