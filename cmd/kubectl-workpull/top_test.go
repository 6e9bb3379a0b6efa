package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

func TestTopShowsATemplatesErrorWhileAPoolHasGoneBack(t *testing.T) {
	var r reading
	r.Status, r.Pools = &job.Status{TemplateReason: "no such module"}, []site.Pool{{Name: "mailers"}}
	require.Empty(t, r.templateError())
	r.Pools[0].Problems = []string{"the workers fail; " + display.WentBack}
	require.Equal(t, []string{"The last error of a new template was: no such module"}, r.templateError())
}
