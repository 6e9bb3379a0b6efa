package children

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestAdoptedTemplateIsReplacedOnlyIfItIsOpen(t *testing.T) {
	open := &v1alpha1.Producer{}
	open.SetDefaults()
	closed := open.DeepCopy()
	closed.Spec.Security.Transport = v1alpha1.TransportMutualTLS
	closed.Spec.Intake.TLS, closed.Spec.Intake.Auth = &v1alpha1.IntakeTLS{SecretName: "https"}, &v1alpha1.IntakeAuth{}
	for rendered, want := range map[*v1alpha1.Producer][]string{closed: nil, open: {"spec.intake.auth", "spec.intake.tls", "spec.security.transport"}} {
		template, err := applyTemplate(ProducerTemplate(rendered, StockImage{}))
		require.NoError(t, err)
		if rendered == open {
			template.Spec.Volumes = nil // such a template has no callers either
		}
		r := &Rendering{Spec: closed.Spec, Template: template}
		r.dropIgnoredSecurity()
		changes, _, err := r.Changes(closed)
		require.NoError(t, err)
		require.Equal(t, want, changes)
	}
}
