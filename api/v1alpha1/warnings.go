package v1alpha1

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Bounds beyond which a number has probably lost its unit.
const (
	fewestBytes    = 100_000 // 65536 is a size in MiB
	mostCores      = 200     // 250 is a number of millicores
	fewestJobBytes = 16      // up to 15 is a size in MiB
)

// Warnings returns a sentence for each value that is valid and almost certainly a mistake. Such values are not refused,
// because stored objects and Deployments may have them.
func (p *Producer) Warnings() []string {
	warnings := slices.Concat(p.Spec.networkWarnings(), p.Spec.accessWarnings(), p.Spec.sourceWarnings())
	if size := p.Spec.Intake.MaxJobBytes; size > 0 && size < fewestJobBytes {
		warnings = append(warnings, fmt.Sprintf("spec.intake.maxJobBytes is %d, which counts bytes: write %d for %[1]d MiB", size, size<<20))
	}
	if embedded := p.Spec.Queue.Embedded; embedded != nil && embedded.VolumeClaimTemplate != nil {
		if class := orZero(embedded.VolumeClaimTemplate.Spec.StorageClassName); class != "" && len(validation.IsDNS1123Subdomain(class)) > 0 {
			warnings = append(warnings, fmt.Sprintf("spec.queue.embedded.volumeClaimTemplate.spec.storageClassName is %q, "+
				"which no StorageClass can be named: write a lower-case name, such as fast-ssd", class))
		}
	}
	if p.Spec.Template == nil {
		return warnings
	}
	pod := &p.Spec.Template.Spec
	if q := p.Spec.Queue; q.Memory != nil || q.Embedded != nil && q.Embedded.Ephemeral {
		warnings = append(warnings, protectedOnSpot(p.Spec.Template, `set the annotation `+safeToEvict+`: "true" in the template`)...)
	}
	return slices.Concat(warnings, misnamed(templateSpec, pod, ProducerContainer), notRestarted(templateSpec, pod, ProducerContainer), lostUnits(templateSpec, pod))
}

// Warnings returns a sentence for each value that is valid and almost certainly a mistake.
func (w *WorkerPool) Warnings() []string {
	pod := &w.Spec.Template.Spec
	var warnings []string
	if w.Spec.EvictionSafe() != EvictionSafeAlways {
		warnings = protectedOnSpot(&w.Spec.Template, "set spec.eviction.safe: Always")
	}
	return slices.Concat(warnings, notRestarted(templateSpec, pod, WorkerContainer, AgentContainer), lostUnits(templateSpec, pod))
}

const (
	safeToEvict = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	gkeSpot     = "cloud.google.com/gke-spot"
)

// protectedOnSpot checks a template whose pods the operator protects from node autoscalers. GKE Autopilot takes that for a
// request of an extended run time, and adds no Spot node for such a pod.
func protectedOnSpot(template *corev1.PodTemplateSpec, remedy string) []string {
	if !selectsSpot(&template.Spec) || template.Annotations[safeToEvict] == "true" {
		return nil
	}
	return []string{fmt.Sprintf(`the template selects %s, and its pods get %s: "false"; GKE Autopilot adds no Spot node for such a pod: there, %s`,
		gkeSpot, safeToEvict, remedy)}
}

// selectsSpot reports whether a pod requires one of GKE's Spot nodes.
func selectsSpot(pod *corev1.PodSpec) bool {
	spot := pod.NodeSelector[gkeSpot] == "true"
	if a := pod.Affinity; a != nil && a.NodeAffinity != nil {
		for _, term := range orZero(a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution).NodeSelectorTerms {
			spot = spot || slices.ContainsFunc(term.MatchExpressions, func(r corev1.NodeSelectorRequirement) bool {
				return r.Key == gkeSpot && (r.Operator == corev1.NodeSelectorOpExists || r.Operator == corev1.NodeSelectorOpIn && slices.Contains(r.Values, "true"))
			})
		}
	}
	return spot
}

// notRestarted finds the named containers whose own restartPolicy leaves them dead after an exit.
func notRestarted(podPath *field.Path, pod *corev1.PodSpec, names ...string) (warnings []string) {
	for i, c := range pod.Containers {
		if policy := c.RestartPolicy; policy != nil && *policy != corev1.ContainerRestartPolicyAlways && slices.Contains(names, c.Name) {
			warnings = append(warnings, fmt.Sprintf("%s is %s, so the kubelet does not always restart the container %s: remove the field",
				podPath.Child("containers").Index(i).Child("restartPolicy"), *policy, c.Name))
		}
	}
	return warnings
}

var templateSpec = field.NewPath("spec", "template", "spec")

// misnamed finds containers that were meant to configure the container whose image the operator sets.
func misnamed(podPath *field.Path, pod *corev1.PodSpec, name string) (warnings []string) {
	for i, c := range pod.Containers {
		if c.Name != name && c.Image == "" {
			warnings = append(warnings, fmt.Sprintf("%s is %q, and the container has no image: write name: %s to configure the %[3]s",
				podPath.Child("containers").Index(i).Child("name"), c.Name, name))
		}
	}
	return warnings
}

// lostUnits finds the quantities of a pod that have no unit or the wrong one.
func lostUnits(podPath *field.Path, pod *corev1.PodSpec) (warnings []string) {
	for i := range pod.InitContainers {
		warnings = append(warnings, oddResources(podPath.Child("initContainers").Index(i), &pod.InitContainers[i].Resources)...)
	}
	for i := range pod.Containers {
		warnings = append(warnings, oddResources(podPath.Child("containers").Index(i), &pod.Containers[i].Resources)...)
	}
	if pod.Resources != nil {
		warnings = append(warnings, oddResources(podPath, pod.Resources)...)
	}
	for i, volume := range pod.Volumes {
		at := podPath.Child("volumes").Index(i)
		if dir := volume.EmptyDir; dir != nil && dir.SizeLimit != nil {
			warnings = append(warnings, oddSize(at.Child("emptyDir", "sizeLimit"), *dir.SizeLimit)...)
		}
		if v := volume.Ephemeral; v != nil && v.VolumeClaimTemplate != nil {
			warnings = append(warnings, oddAmounts(at.Child("ephemeral", "volumeClaimTemplate", "spec", "resources", "requests"),
				v.VolumeClaimTemplate.Spec.Resources.Requests)...)
		}
	}
	return warnings
}

func oddResources(owner *field.Path, r *corev1.ResourceRequirements) []string {
	return append(oddAmounts(owner.Child("resources", "requests"), r.Requests), oddAmounts(owner.Child("resources", "limits"), r.Limits)...)
}

func oddAmounts(path *field.Path, amounts corev1.ResourceList) (warnings []string) {
	for _, name := range slices.Sorted(maps.Keys(amounts)) {
		at, amount := path.Child(string(name)), amounts[name]
		switch name {
		case corev1.ResourceMemory, corev1.ResourceStorage, corev1.ResourceEphemeralStorage:
			warnings = append(warnings, oddSize(at, amount)...)
		case corev1.ResourceCPU:
			if amount.CmpInt64(mostCores) >= 0 {
				warnings = append(warnings, fmt.Sprintf("%s is %s, which counts whole cores: write 500m for half a core", at, plainAmount(amount)))
			}
		}
	}
	return warnings
}

func oddSize(path *field.Path, size resource.Quantity) []string {
	if size.Sign() <= 0 || size.Format == resource.BinarySI || size.CmpInt64(fewestBytes) >= 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s is %s, which is %g bytes: write the unit Mi or Gi, such as 512Mi",
		path, plainAmount(size), float64(size.MilliValue())/1000)}
}

// plainAmount prints a quantity as it was probably typed. Its canonical form has 1k for 1000.
func plainAmount(q resource.Quantity) string {
	if n, whole := q.AsInt64(); whole && strings.HasSuffix(q.String(), "k") {
		return strconv.FormatInt(n, 10)
	}
	return q.String()
}
