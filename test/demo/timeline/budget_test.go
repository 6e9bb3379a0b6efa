package timeline

import (
	"encoding/xml"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func twoPools() *Budget {
	return &Budget{Unit: "GPUs", Limit: 4, Pools: []string{"a", "b"}, Samples: []Division{
		{At: 0, Parts: []Part{{Jobs: 30, Share: 1, Used: 1}, {Share: 3, Used: 3}}},
		{At: 10 * time.Second, Parts: []Part{{Share: 1, Used: 1}, {Share: 3, Used: 3}}},
	}}
}

func TestCheckOfABudgetAddsUpThePools(t *testing.T) {
	b := twoPools()
	require.NoError(t, b.Check())
	b.Samples[1].Parts[0].Used++
	require.EqualError(t, b.Check(), "after 10s, the pools used 5 GPUs of 4")
}

func TestSharesAreStacked(t *testing.T) {
	svg, err := twoPools().SVG()
	require.NoError(t, err)
	var parsed struct {
		Texts []string `xml:"g>text"`
	}
	require.NoError(t, xml.Unmarshal(svg, &parsed))
	require.Subset(t, parsed.Texts, []string{"a", "b", "30", "share, in GPUs"})
	require.Contains(t, string(svg), `fill="#0072b2" d="M0 110H0.0V85.0H`, "a reaches 1")
	require.Contains(t, string(svg), `fill="#e69f00" d="M0 110H0.0V10.0H`, "b reaches 4")

	_, err = (&Budget{}).SVG()
	require.ErrorIs(t, err, ErrTooShort)
}
