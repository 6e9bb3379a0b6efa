package worker

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestNaNAndInfinitiesAreNullInAResult(t *testing.T) {
	type base struct{ Mean float32 }
	type report struct {
		base
		Scores []float64
		ByName map[string]any
		Best   *float64 `json:",omitempty"`
		Pair   [2]float64
		At     time.Time
		Self   *report `json:"-"`
	}
	nan := math.NaN()
	value := &report{base: base{float32(nan)}, Scores: []float64{1, nan, 2}, ByName: map[string]any{"1": math.Inf(-1), "NaN": nil}, Best: &nan, Pair: [2]float64{nan}}
	value.Self = value
	text, err := marshalResult(value)
	require.NoError(t, err)
	require.JSONEq(t, `{"Mean":null,"Scores":[1,null,2],"ByName":{"1":null,"NaN":null},"Best":null,"Pair":[null,0],"At":"0001-01-01T00:00:00Z"}`, string(text))
	require.True(t, math.IsNaN(value.Scores[1]) && math.IsNaN(*value.Best) && math.IsNaN(value.Pair[0]), "the handler's value is unchanged")

	loop := []any{nan, nil, nil}
	loop[1], loop[2] = loop, loop
	for _, refused := range []any{loop, []any{nan, 1i}} {
		_, err := marshalResult(refused)
		require.ErrorContains(t, err, "json: unsupported")
	}
}
