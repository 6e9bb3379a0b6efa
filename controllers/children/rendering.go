package children

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// RenderedAnnotation holds the Rendering of a producer's Deployment or StatefulSet, as
// JSON.
const RenderedAnnotation = "workpull.dev/rendered"

// renderingBytes is the size of the largest Rendering that is written. All annotations of
// an object together may have 256 KiB.
const renderingBytes = 128 << 10

// Rendering is the pod template of a producer as an operator rendered it, and the spec
// that it was rendered from. As long as no change of the spec shows in the pods, the
// template stays, whatever the present operator would render
// (docs/decisions/010-upgrades-and-policies.md).
type Rendering struct {
	Spec     v1alpha1.ProducerSpec                       `json:"spec"`
	Template *corev1ac.PodTemplateSpecApplyConfiguration `json:"template"`

	text string // of the annotation that it was read from, or ""
}

// RenderingOf returns the Rendering that an object is annotated with, or nil.
func RenderingOf(live client.Object) *Rendering {
	r := &Rendering{text: live.GetAnnotations()[RenderedAnnotation]}
	if json.Unmarshal([]byte(r.text), r) != nil || r.Template == nil {
		return nil
	}
	return r
}

// Same reports whether both were read from the same annotation.
func (r *Rendering) Same(other *Rendering) bool { return r.text == other.text }

// AsFound is the Rendering with the pod template that a live workload has.
func (r *Rendering) AsFound(workload Child, live client.Object) (*Rendering, error) {
	template, err := ownTemplate(workload, live)
	if template == nil || err != nil {
		return r, err
	}
	return &Rendering{Spec: r.Spec, Template: template, text: r.text}, nil
}

// ownTemplate is what the operator owns of the pod template of a live workload, or nil.
func ownTemplate(workload Child, live client.Object) (*corev1ac.PodTemplateSpecApplyConfiguration, error) {
	owned, err := workload.extract(live)
	if err != nil {
		return nil, fmt.Errorf("extract the managed fields of %s %s: %w", workload.Kind, workload.Name, err)
	}
	return podTemplate(owned), nil
}

// Workload is the Producer's workload with this pod template.
func (r *Rendering) Workload(p *v1alpha1.Producer) (Child, error) {
	text, err := r.Annotation()
	if err != nil {
		return Child{}, err
	}
	annotations := map[string]string{}
	if text != "" {
		annotations[RenderedAnnotation] = text
	}
	if Claim(p) != nil {
		return statefulSet(p, r.Template, annotations), nil
	}
	return deployment(p, r.Template, annotations), nil
}

// Annotation is the value of RenderedAnnotation, or "" when it would be too large.
func (r *Rendering) Annotation() (string, error) {
	if r.text != "" {
		return r.text, nil
	}
	stored := *r
	stored.Spec.Sources, stored.Spec.Lanes, stored.Spec.PausedLanes, stored.Spec.Periodic = nil, nil, nil, nil // they do not show in the producer's pods
	text, err := json.Marshal(&stored)
	if err != nil {
		return "", fmt.Errorf("encode a pod template: %w", err)
	}
	if len(text) > renderingBytes {
		return "", nil
	}
	return string(text), nil
}

// Changes names the fields of the Producer that changed since and show in its pods, in
// order. The settings that a running program takes up are apart from the others.
func (r *Rendering) Changes(p *v1alpha1.Producer) (others, settings []string, err error) {
	// Both are rendered by the present operator, so that only the specs make a difference.
	// A default that the pods lack is left out. It would hide that the user now asks for that value.
	group := r.defaultGroup()
	now, err := applyTemplate(producerPod(p, StockImage{}, group))
	if err != nil {
		return nil, nil, err
	}
	before := r.producer(p)
	// Report these fields by name, and not the volume, mount and variable that each adds.
	others = accessChanges(&before.Spec.Intake, &p.Spec.Intake)
	if r.madeForAnother(p) {
		others = append(others, "metadata.namespace or metadata.name")
	}
	before.Spec.Intake.Auth, before.Spec.Intake.TLS = p.Spec.Intake.Auth, p.Spec.Intake.TLS
	if cmp.Or(before.Spec.Security.Transport, v1alpha1.TransportPlain) != cmp.Or(p.Spec.Security.Transport, v1alpha1.TransportPlain) {
		before.Spec.Security.Transport, others = p.Spec.Security.Transport, append(others, "spec.security.transport")
	}
	then, err := applyTemplate(producerPod(before, StockImage{}, group))
	if err != nil {
		return nil, nil, err
	}
	all, err := templateChanges(p, then, now)
	if err != nil {
		return nil, nil, err
	}
	taken := settingsOf(p).Fields()
	for _, field := range all {
		if slices.Contains(taken, field) {
			settings = append(settings, field)
		} else {
			others = append(others, field)
		}
	}
	return others, settings, nil
}

// madeForAnother reports whether the template names another Producer, as after the restore of a backup into another namespace.
// This Producer's workers could not register with its pods.
func (r *Rendering) madeForAnother(p *v1alpha1.Producer) bool {
	return r.hasEnv(func(e corev1ac.EnvVarApplyConfiguration) bool {
		system := strings.Replace(ptr.Deref(e.Value, ""), ownNamespace, p.Namespace, 1)
		return ptr.Deref(e.Name, "") == podenv.System && system != SystemName(p.Namespace, p.Name)
	})
}

// hasEnv reports whether the template gives the producer's container such a variable.
func (r *Rendering) hasEnv(is func(corev1ac.EnvVarApplyConfiguration) bool) bool {
	return r.Template.Spec != nil && slices.ContainsFunc(r.Template.Spec.Containers, func(c corev1ac.ContainerApplyConfiguration) bool {
		return ptr.Deref(c.Name, "") == podenv.ProducerContainer && slices.ContainsFunc(c.Env, is)
	})
}

// defaultGroup is the fsGroup that the operator added to the template, or NoFSGroup.
func (r *Rendering) defaultGroup() FSGroup {
	if own := r.Spec.Template; own != nil && own.Spec.SecurityContext != nil && own.Spec.SecurityContext.FSGroup != nil {
		return NoFSGroup
	}
	if pod := r.Template.Spec; pod != nil && pod.SecurityContext != nil && pod.SecurityContext.FSGroup != nil {
		return FSGroup(*pod.SecurityContext.FSGroup)
	}
	return NoFSGroup
}

// AddedGroup reports whether the template has an fsGroup that the user did not ask for.
func (r *Rendering) AddedGroup() bool { return r.defaultGroup() != NoFSGroup }

// producer is the Producer with the spec that was rendered.
func (r *Rendering) producer(p *v1alpha1.Producer) *v1alpha1.Producer {
	then := &v1alpha1.Producer{ObjectMeta: p.ObjectMeta, Spec: *r.Spec.DeepCopy()}
	then.SetDefaults() // of fields that its operator did not know
	return then
}
