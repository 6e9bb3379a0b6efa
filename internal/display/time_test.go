package display

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTheBoundsOfASearchAreTheTimesThatPeopleType(t *testing.T) {
	now := time.Date(2027, 3, 2, 9, 30, 0, 0, time.FixedZone("CET", 3600))
	for text, want := range map[string]string{
		"90m": "03-02 08:00", "-2h": "03-02 07:30", " 1.5d ": "02-28 21:30", "8:15": "03-02 08:15", "yesterday 14:00": "03-01 14:00", "today": "03-02 00:00",
		"2027-02-01": "02-01 00:00", "2027-02-01 14:00": "02-01 14:00", "2027-02-01T14:00:00": "02-01 14:00",
		"2027-02-01 14:00:00 CET": "02-01 14:00", "2027-02-01T14:00:00Z": "02-01 15:00",
	} {
		at, err := ParsePast("from", text, now)
		require.NoError(t, err, text)
		require.Equal(t, want, at.In(now.Location()).Format("01-02 15:04"), text)
	}
	end, err := ParsePast("to", "yesterday", now)
	require.NoError(t, err)
	require.Equal(t, "03-02 00:00", end.Format("01-02 15:04"))
	for _, text := range []string{"tuesday", "17", "d", "+1h", "--1h", "1h2d", "99999999d", "25:00", "2027-02-01 14:00:00 PST", "0001-01-01T00:00:00Z"} {
		_, err := ParsePast("from", text, now)
		require.ErrorContains(t, err, "wanted a duration ago", text)
	}
}
