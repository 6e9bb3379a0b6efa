package pace

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"
)

func TestPaceIsBoundedForManyKinds(t *testing.T) {
	clock := clocktesting.NewFakePassiveClock(time.Unix(0, 0))
	p := New(clock)
	passed := func() (count int) {
		for kind := range 1000 {
			if _, ok := p.Pass(strconv.Itoa(kind)); ok {
				count++
			}
		}
		return count
	}
	require.Equal(t, maxKinds, passed())
	require.Zero(t, passed())
	clock.SetTime(clock.Now().Add(Interval))
	require.Equal(t, maxKinds, passed())
	require.Len(t, p.kinds, maxKinds)
}
