package page

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

type slots = []producer.WorkerStatus

func TestLabelOfATile(t *testing.T) {
	for _, c := range []struct {
		pod   site.PodState
		slots slots
		want  string
	}{
		{site.PodStarting, nil, "starting"},
		{site.PodStarting, slots{{InFlight: 1}}, "busy"}, // the kubelet reports later
		{site.PodReady, nil, "unknown"},
		{site.PodReady, slots{{}, {}}, "idle"},
		{site.PodReady, slots{{}, {InFlight: 1}}, "busy"},
		{site.PodReady, slots{{InFlight: 1, Retired: true}}, "retiring"},
		{site.PodReady, slots{{Paused: true}}, "paused"},
		{site.PodReady, slots{{Draining: true}}, "draining"},
		{site.PodReady, slots{{InFlight: 1, Suspended: true, Retired: true}}, "not answering"},
		{site.PodStopping, slots{{InFlight: 1, Draining: true}}, "retiring"},
		{site.PodNotReady, nil, "not ready"},
		{site.PodFailing, slots{{InFlight: 1}}, "failing"},
	} {
		got := tileOf(site.Pod{State: c.pod}, c.slots)
		require.Equal(t, c.want, got.Label, "%+v", c)
		require.NotEmpty(t, got.Tone, "%+v", c)
	}
}

func TestATileShowsTheLongestJobs(t *testing.T) {
	all := make(slots, 100)
	for i := range 50 {
		all[i] = producer.WorkerStatus{InFlight: 1, Running: fmt.Sprint(i), Started: noon.Add(-time.Duration(i) * time.Second)}
	}
	got := tileOf(site.Pod{State: site.PodReady}, all)
	require.Equal(t, slots{all[49], all[48], all[47]}, got.Jobs)
	require.Equal(t, 47, got.More)
	require.Equal(t, []bool{true, false}, got.Marks()[mostMarks/2-1:][:2])
}

func TestEachPodHasOneTileInItsPool(t *testing.T) {
	pods := []site.Pod{{Name: "other-0", UID: "x", Producer: "other"}}
	for i := range 30 {
		pods = append(pods, site.Pod{Name: fmt.Sprint("mail-eu-", i), UID: fmt.Sprint(i), Producer: "mails", State: site.PodStarting})
	}
	pods[30].State = site.PodFailing
	tiles := tilesOf("mails", pods, &producer.Status{Workers: slots{
		{Identity: "2/a/0", Pod: "mail-eu-2"}, {Identity: "2/a/1", Pod: "mail-eu-2"},
		{Identity: "deleted/a/0", Pod: "mail-eu-3", InFlight: 1}, // its successor has the name
		{Identity: "laptop/a/0"},
	}})
	pools := []site.Pool{{Name: "mail"}, {Name: "mail-eu"}}
	views := poolViews(pools, tiles, false)
	require.Empty(t, views[0].Tiles)
	require.Equal(t, []toneCount{{toneBusy, 1}, {toneIdle, 1}, {toneStarting, 28}, {toneSick, 1}}, views[1].Tones)
	require.Equal(t, 31-mostTiles, views[1].Hidden)
	require.Equal(t, "mail-eu-29", views[1].Tiles[0].Name, "a sick pod is not hidden")
	require.Equal(t, "laptop", views[2].Tiles[0].Name)
	require.Len(t, poolViews(pools, tiles, true)[1].Tiles, 31)
}
