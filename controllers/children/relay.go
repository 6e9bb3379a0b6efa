package children

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// RelayAccount returns the ServiceAccount of the relays whose templates name none. It has no rights in the cluster.
func RelayAccount(p *v1alpha1.Producer, pullSecrets ...string) Child {
	return account{
		namespace: p.Namespace, name: RelayAccountName(p.Name), secrets: pullSecrets,
		labels: relayLabels(p.Name), owner: ownerReference(p, v1alpha1.ProducerKind),
	}.serviceAccount()
}

// RelayAccountOf returns the name of the ServiceAccount that a source's relay runs as.
func RelayAccountOf(producer string, source *v1alpha1.Source) string {
	if t := source.Template; t != nil && t.Spec.ServiceAccountName != "" {
		return t.Spec.ServiceAccountName
	}
	return RelayAccountName(producer)
}

// relayRendering is the value of RenderedAnnotation on a relay's Deployment.
type relayRendering struct {
	Relay    relay                                       `json:"relay"`
	Template *corev1ac.PodTemplateSpecApplyConfiguration `json:"template"`
}

// ErrNoRelayImage means that neither the operator nor the source's template names the image of a relay.
var ErrNoRelayImage = errors.New("the operator has no image for relays: set the Helm value relayImage or the flag --relay-image, " +
	"or name the image of the container relay in the source's template")

// RelayDeployment returns the Deployment of a source's relay, and the value of LabelRevision on its pods. rendered is the
// RenderedAnnotation of the present Deployment, or "". The pod template in it is kept until a change of the Producer affects
// the relay's pod, so an upgrade of the operator replaces no relay.
func RelayDeployment(p *v1alpha1.Producer, source *v1alpha1.Source, image StockImage, rendered string) (child Child, revision string, err error) {
	wanted := relayOf(p, source)
	var r relayRendering
	if json.Unmarshal([]byte(rendered), &r) != nil || r.Template == nil || !sameRelay(&r.Relay, &wanted) {
		if r.Template, rendered, err = wanted.render(image); err != nil {
			return Child{}, "", err
		}
	}
	return relayDeployment(p, source.Name, r.Template, rendered), r.Template.Labels[v1alpha1.LabelRevision], nil
}

// render returns the pod template and the value of RenderedAnnotation. The value is "" if it is too large for an annotation.
func (r *relay) render(image StockImage) (*corev1ac.PodTemplateSpecApplyConfiguration, string, error) {
	pod := r.pod(image)
	if container(&pod.Spec, v1alpha1.RelayContainer).Image == "" {
		return nil, "", ErrNoRelayImage
	}
	text, err := json.Marshal(pod)
	if err != nil {
		return nil, "", fmt.Errorf("encode the pod of source %s: %w", r.Source.Name, err)
	}
	sum := sha256.Sum256(text)
	pod.Labels[v1alpha1.LabelRevision] = hex.EncodeToString(sum[:5])
	template, err := applyTemplate(pod)
	if err != nil {
		return nil, "", fmt.Errorf("render the relay of source %s: %w", r.Source.Name, err)
	}
	if text, err = json.Marshal(relayRendering{Relay: *r, Template: template}); err != nil {
		return nil, "", fmt.Errorf("encode the relay of source %s: %w", r.Source.Name, err)
	}
	if len(text) > renderingBytes {
		text = nil
	}
	return template, string(text), nil
}

// sameRelay reports whether two relays get the same pod. It renders both again, so a change of the operator's code makes no difference.
func sameRelay(a, b *relay) bool {
	first, err := asValue(a.pod(StockImage{}))
	second, other := asValue(b.pod(StockImage{}))
	return err == nil && other == nil && reflect.DeepEqual(first, second)
}

// relayDeployment starts a new pod before it stops the old one. Two relays can share a source.
func relayDeployment(p *v1alpha1.Producer, source string, template *corev1ac.PodTemplateSpecApplyConfiguration, rendered string) Child {
	name := RelayName(p.Name, source)
	config := appsv1ac.Deployment(name, p.Namespace).
		WithLabels(sourceLabels(p.Name, source)).
		WithOwnerReferences(ownerReference(p, v1alpha1.ProducerKind)).
		WithSpec(appsv1ac.DeploymentSpec().
			WithReplicas(1).
			WithRevisionHistoryLimit(2).
			WithStrategy(appsv1ac.DeploymentStrategy().WithType(appsv1.RollingUpdateDeploymentStrategyType).
				WithRollingUpdate(appsv1ac.RollingUpdateDeployment().WithMaxSurge(intstr.FromInt32(1)).WithMaxUnavailable(intstr.FromInt32(0)))).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(RelaySelector(p.Name)).WithMatchLabels(map[string]string{v1alpha1.LabelSource: source})).
			WithTemplate(template))
	if rendered != "" {
		config.WithAnnotations(map[string]string{RenderedAnnotation: rendered})
	}
	return newChild("Deployment", name, config, func() *appsv1.Deployment { return &appsv1.Deployment{} }, appsv1ac.ExtractDeployment)
}
