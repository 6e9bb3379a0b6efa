package dev

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

// differences returns sentences about the parts of the manifests that are ignored or work differently than in a cluster.
func differences(o *Options) []string {
	notes := slices.Clone(o.Manifests.Warnings)
	ignore := func(where string, parts []string) {
		if len(parts) > 0 {
			notes = append(notes, fmt.Sprintf("Ignored in %s: %s.", where, strings.Join(parts, ", ")))
		}
	}
	warn := func(where string, warnings []string) {
		for _, warning := range warnings {
			notes = append(notes, fmt.Sprintf("%s: %s.", where, warning))
		}
	}
	ignore("the manifests", o.Manifests.Ignored)
	for _, p := range o.Manifests.Producers {
		if p.Spec.Queue.Embedded == nil {
			notes = append(notes, fmt.Sprintf("Producer %s uses an embedded queue in %s instead of the queue in its manifest.", p.Name, o.DataDir))
		}
		if !slices.ContainsFunc(o.Manifests.Pools, func(pool *v1alpha1.WorkerPool) bool { return pool.Spec.ProducerRef.Name == p.Name }) {
			notes = append(notes, fmt.Sprintf("Producer %s has no WorkerPool in the manifests, so its jobs will wait.", p.Name))
		}
		notes = append(notes, laneFaults(o.Manifests, p)...)
		var parts []string
		if p.Spec.Template != nil {
			parts = ignoredInPod(&p.Spec.Template.Spec, v1alpha1.ProducerContainer, o.Run[producerRunPrefix+p.Name])
		}
		if *p.Spec.Replicas > 1 {
			parts = append(parts, "standbys")
		}
		if s := p.Spec.Intake.Service; s != (v1alpha1.IntakeService{Type: corev1.ServiceTypeClusterIP, Port: s.Port}) {
			parts = append(parts, "intake.service")
		}
		if p.Spec.Intake.TLS != nil {
			parts = append(parts, "intake.tls")
		}
		if p.Spec.Intake.Auth != nil {
			parts = append(parts, "intake.auth")
		}
		if p.Spec.Security.Transport == v1alpha1.TransportMutualTLS {
			parts = append(parts, "security.transport")
		}
		if p.Spec.Security.NetworkPolicy != nil {
			parts = append(parts, "security.networkPolicy")
		}
		ignore("Producer "+p.Name, parts)
		open := *p
		open.Spec.Intake.Auth = nil // no client sends credentials here, so a warning about them would mislead
		warn("Producer "+p.Name, slices.Concat(open.Warnings(), children.LaneWarnings(p), children.PeriodicWarnings(p)))
	}
	for _, p := range o.Manifests.Pools {
		parts := ignoredInPod(&p.Spec.Template.Spec, v1alpha1.WorkerContainer, o.Run[p.Name])
		if p.Spec.Worker.Handler != nil {
			parts = slices.DeleteFunc(parts, func(part string) bool { return part == "container "+v1alpha1.AgentContainer })
		}
		if p.Spec.Budget != nil { // it counts them
			parts = slices.DeleteFunc(parts, func(part string) bool { return part == "resources" })
		}
		if p.Spec.Recycle != (v1alpha1.Recycle{}) {
			parts = append(parts, "recycle")
		}
		ignore("WorkerPool "+p.Name, parts)
		warn("WorkerPool "+p.Name, append(p.Warnings(), children.ScheduleWarnings(p)...))
	}
	for _, b := range o.Manifests.Budgets {
		if b.Spec.Resource != corev1.ResourcePods {
			notes = append(notes, fmt.Sprintf("WorkerBudget %s counts what the templates request. No %s is assigned to a process.", b.Name, b.Spec.Resource))
		}
	}
	return notes
}

// ignoredInPod names the ignored fields that a program may depend on. The script is that of --run, or empty.
func ignoredInPod(pod *corev1.PodSpec, main, script string) []string {
	var parts []string
	if c := container(pod, main); c != nil {
		stockProducer := main == v1alpha1.ProducerContainer && c.Image == "" && script == ""
		for part, set := range map[string]bool{
			"lifecycle":    c.Lifecycle != nil,
			"probes":       c.StartupProbe != nil || c.ReadinessProbe != nil || c.LivenessProbe != nil,
			"resources":    len(c.Resources.Limits)+len(c.Resources.Requests) > 0,
			"volumeMounts": len(c.VolumeMounts) > 0,
			"workingDir":   c.WorkingDir != "",
			"args":         stockProducer && len(c.Args) > 0,
			"command":      stockProducer && len(c.Command) > 0,

			`args (--run passes them on with "$@")`: len(c.Args) > 0 && script != "" && !strings.Contains(script, "$@"),
		} {
			if set {
				parts = append(parts, part)
			}
		}
		slices.Sort(parts)
	}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		if c.Name != main {
			parts = append(parts, "container "+c.Name)
		}
	}
	return parts
}
