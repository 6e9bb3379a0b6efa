package dev

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/plugin/dev/manifest"
)

func TestLanesThatDoNotFitThePoolsAreNamedAtTheStart(t *testing.T) {
	for name, test := range map[string]struct {
		paused string
		pools  []string
		want   string
	}{
		"they fit":       {"a", []string{"a", "a", ""}, `^$`},
		"no pool":        {"", []string{"a"}, `^Producer jobs: no pool serves the lane b, so its jobs wait; .*\n.* the lane default, so .*$`},
		"overlap":        {"", []string{"a", "a, b", ""}, `^WorkerPools pool-0 and pool-1 both name the lane a, .*$`},
		"unknown":        {"", []string{"c", ""}, `^WorkerPool pool-0 names the lane c, .* are a, b, default\.$`},
		"alias":          {"", []string{"a", "old", "a, old", ""}, `^$`},
		"unknown paused": {"c", []string{""}, `^Producer jobs: the lane c is not in spec.lanes, but spec.pausedLanes has its name, so its jobs wait; remove c .*$`},
	} {
		text := "---\n{apiVersion: workpull.dev/v1alpha1, kind: Producer, metadata: {name: jobs}, spec: {lanes: [{name: a, aliases: [old]}, {name: b}], pausedLanes: [" + test.paused + "]}}"
		for i, lanes := range test.pools {
			text += fmt.Sprintf("\n---\n{apiVersion: workpull.dev/v1alpha1, kind: WorkerPool, metadata: {name: pool-%d}, "+
				"spec: {producerRef: {name: jobs}, lanes: [%s], template: {spec: {containers: [{name: worker, image: x}]}}}}", i, lanes)
		}
		set, err := manifest.Read([]string{"-"}, strings.NewReader(text))
		require.NoError(t, err, name)
		require.Regexp(t, test.want, strings.Join(differences(&Options{Manifests: set}), "\n"), name)
	}
}
