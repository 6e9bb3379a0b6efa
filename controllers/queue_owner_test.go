package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/workpull/operator/internal/testing/await"
)

// A PostgreSQL queue stores the UID of its namespace. The operator has only a Role, as with watchNamespaces.
func TestAProducerWithPostgreSQLMayReadOnlyItsOwnNamespace(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	restrictedOperator(t, ns)
	create(t, producerWithTransport(ns, "jobs", mutualTLS))
	mayRead := func(name string) bool {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + ns + ":jobs-producer",
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "get", Resource: "namespaces", Namespace: name, Name: name},
		}}
		create(t, review)
		return review.Status.Allowed
	}
	await.True(t, "the producer may read its namespace", func() bool { return mayRead(ns) })
	require.False(t, mayRead("default"))
}
