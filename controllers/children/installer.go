package children

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/internal/podenv"
)

// programVolume holds a copy of the stock image's program. The user's container runs it as its hook,
// or as the agent of an exec handler, so the user's image needs no shell and nothing of Workpull.
const programVolume = "workpull-program"

const installedProgram = podenv.InstallDir + "/" + podenv.InstalledProgram

func mountProgram(c *corev1.Container) {
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: programVolume, MountPath: podenv.InstallDir, ReadOnly: true})
}

// addInstaller adds programVolume and the init container that fills it. The template may list that container.
// Where the template leaves its image, resources or security context open, it gets those of defaults.
func addInstaller(pod *corev1.PodSpec, defaults *corev1.Container) {
	pod.Volumes = append(pod.Volumes, corev1.Volume{
		Name: programVolume, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}},
	})
	at := slices.IndexFunc(pod.InitContainers, func(c corev1.Container) bool { return c.Name == podenv.InstallContainer })
	if at < 0 {
		at = len(pod.InitContainers)
		pod.InitContainers = append(pod.InitContainers, corev1.Container{Name: podenv.InstallContainer})
	}
	c := &pod.InitContainers[at]
	if c.Image == "" {
		c.Image, c.ImagePullPolicy = defaults.Image, cmp.Or(c.ImagePullPolicy, defaults.ImagePullPolicy)
	}
	if len(c.Args) == 0 {
		c.Args = []string{podenv.InstallCommand, podenv.InstallDir}
	}
	if len(c.Resources.Requests)+len(c.Resources.Limits) == 0 {
		c.Resources = defaults.Resources
	}
	c.SecurityContext = cmp.Or(c.SecurityContext, defaults.SecurityContext)
	defaultToReadOnlyRoot(c)
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: programVolume, MountPath: podenv.InstallDir})
}

// installerLike returns the installer's defaults in the pod of an exec handler. An init container with
// the resources of main changes neither the pod's share of a quota nor its QoS class.
func installerLike(main *corev1.Container) *corev1.Container {
	return &corev1.Container{
		Resources:       corev1.ResourceRequirements{Requests: withoutDevices(main.Resources.Requests), Limits: withoutDevices(main.Resources.Limits)},
		SecurityContext: withoutPrivileges(main.SecurityContext),
	}
}

func withoutDevices(all corev1.ResourceList) corev1.ResourceList {
	kept := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		if amount, ok := all[name]; ok {
			kept[name] = amount.DeepCopy()
		}
	}
	if len(kept) == 0 {
		return nil
	}
	return kept
}

// withoutPrivileges keeps the user and the profiles, which a policy may require of every container.
// It leaves out root and unconfined profiles, so the pod's or the stock image's settings apply instead.
func withoutPrivileges(all *corev1.SecurityContext) *corev1.SecurityContext {
	if all == nil {
		return nil
	}
	all = all.DeepCopy()
	kept := &corev1.SecurityContext{SELinuxOptions: all.SELinuxOptions}
	if ptr.Deref(all.RunAsUser, 0) != 0 {
		kept.RunAsUser = all.RunAsUser
	}
	if ptr.Deref(all.RunAsGroup, 0) != 0 {
		kept.RunAsGroup = all.RunAsGroup
	}
	if ptr.Deref(all.RunAsNonRoot, false) {
		kept.RunAsNonRoot = all.RunAsNonRoot
	}
	if p := all.SeccompProfile; p != nil && p.Type != corev1.SeccompProfileTypeUnconfined {
		kept.SeccompProfile = p
	}
	if p := all.AppArmorProfile; p != nil && p.Type != corev1.AppArmorProfileTypeUnconfined {
		kept.AppArmorProfile = p
	}
	return kept
}
