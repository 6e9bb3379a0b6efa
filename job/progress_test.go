package job_test

import (
	"encoding/json"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestAFractionIsFromZeroToOne(t *testing.T) {
	for _, valid := range []float64{0, 1e-300, 1} {
		assert.NoError(t, job.Progress{Fraction: valid}.Validate())
	}
	for _, invalid := range []float64{-0.1, 1.01, 50, math.NaN(), math.Inf(1)} {
		assert.ErrorContains(t, job.Progress{Fraction: invalid}.Validate(), "wanted a number from 0 to 1")
	}
}

func TestCleanProgressIsOneBoundedLineOfUTF8(t *testing.T) {
	almost := strings.Repeat("x", job.MaxProgressBytes-1)
	for text, want := range map[string]string{
		"<b>Zoë</b> 🎉":                 "<b>Zoë</b> 🎉",
		"a\r\nb\x00\x1b[2J\u009b\x7f.": "a  b  [2J  .",
		"a\xffb":                       "a\uFFFDb",
		almost + "yz":                  almost + "y",
		almost + "éz":                  almost,
		strings.Repeat("\xff", 2000):   strings.Repeat("\uFFFD", job.MaxProgressBytes/3),
	} {
		assert.Equal(t, job.Progress{Fraction: 0.5, Text: want}, job.Progress{Fraction: 0.5, Text: text}.Clean())
	}
	zero, err := json.Marshal(job.Progress{Fraction: math.Copysign(0, -1)}.Clean())
	require.NoError(t, err)
	assert.Equal(t, `{"fraction":0}`, string(zero))
}
