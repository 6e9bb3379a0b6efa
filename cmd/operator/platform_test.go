package main

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/testing/apitest"
	"github.com/workpull/operator/internal/testing/await"
)

func TestFSGroupIsLeftToOpenShift(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs an API server of its own: make test-long runs it")
	}
	admin := apitest.Start(t)
	config := rest.CopyConfig(admin)
	config.Impersonate.UserName = "without-permissions"
	chosen := func(args ...string) children.FSGroup {
		s, err := parseSettings(append(args, "--producer-image=x"), io.Discard)
		require.NoError(t, err)
		group, err := chooseFSGroup(config, s.fsGroup)
		require.NoError(t, err)
		return group
	}
	require.Zero(t, chosen())
	require.Equal(t, children.NoFSGroup, chosen("--producer-fs-group=none"))

	var constraints apiextensionsv1.CustomResourceDefinition
	require.NoError(t, yaml.UnmarshalStrict([]byte(`
metadata: {name: securitycontextconstraints.security.openshift.io}
spec:
  group: security.openshift.io
  scope: Cluster
  names: {kind: SecurityContextConstraints, plural: securitycontextconstraints}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`), &constraints))
	require.NoError(t, envtest.CreateCRDs(admin, []*apiextensionsv1.CustomResourceDefinition{&constraints}))
	await.True(t, "OpenShift is found", func() bool { return chosen() == children.NoFSGroup })
	require.EqualValues(t, 65532, chosen("--producer-fs-group=65532"))
}
