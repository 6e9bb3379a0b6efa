//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/internal/testing/guide"
	"github.com/workpull/operator/internal/testing/testchild"
)

// TestShopRunsAsItsReadmeSays runs the cluster commands of examples/shop/README.md, and compares their output.
// It changes only the local port, and loads the image in place of `make local-install`.
func TestShopRunsAsItsReadmeSays(t *testing.T) {
	shareOperator(t)
	w := newWorldIn(t, "shop")
	w.volumeFor("workpull-queue-app-producer-0")
	t.Cleanup(func() { w.clean(func() { w.kubectl("delete", "deployment/web", "--ignore-not-found") }) })

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	_, port, _ := strings.Cut(listener.Addr().String(), ":")
	require.NoError(t, listener.Close())

	bin := t.TempDir()
	for name, program := range map[string]string{
		"kubectl":          fmt.Sprintf("%q kubectl", env.cluster),
		"kubectl-workpull": fmt.Sprintf("env XDG_CACHE_HOME=%q %q", bin, w.plugin().program),
	} {
		require.NoError(t, os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\nexec "+program+` "$@"`), 0o700))
	}
	shell := fmt.Sprintf(`set -e -o pipefail; cd %q; export PATH=%q:"$PATH"; unset IMAGE_PREFIX IMAGE_TAG MAKEFLAGS; `, env.root, bin)

	var deleted bool
	for _, step := range guide.Steps(t, filepath.Join(env.root, "examples/shop/README.md"), "Run it on a cluster", "Use the shop", "Delete the producer's pod") {
		command := strings.ReplaceAll(step.Command, "8000", port)
		t.Log("$", command)
		if archive, ok := strings.CutPrefix(command, "make local-install LOAD="); ok {
			command = fmt.Sprintf("%q load-image %s", env.cluster, archive)
		}
		if strings.Contains(command, " port-forward ") {
			w.kubectl("wait", "producer/app", "--for=condition=Secured", patience)
			w.forward(shell+"exec "+command, port)
			continue
		}
		deleted = deleted || strings.Contains(command, "delete pod app-producer-0")
		if step.Heading == "Use the shop" && strings.HasPrefix(command, "kubectl workpull") {
			command += " -n shop"
		}
		step.Check(t, func() string { return succeed(w.ctx, t, "bash", "-c", shell+command) })
	}
	require.True(t, deleted, "the README does not delete the producer's pod")
}

// forward starts a script that forwards a local port until the test ends.
func (w *world) forward(script, port string) {
	w.Helper()
	cmd := exec.CommandContext(w.Context(), "bash", "-c", script)
	// After SIGKILL, the cluster's tool would leave its kubectl running.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	testchild.SignalWithParent(cmd, syscall.SIGTERM)
	w.must(cmd.Start(), "start the port-forward")
	w.Cleanup(func() { _ = cmd.Wait() })
	w.eventually("the port is forwarded", func() error {
		_, err := run(w.ctx, "curl", "-fsS", "http://127.0.0.1:"+port+"/healthz")
		return err
	})
}

// volumeFor serves a claim without a storage class, as the default class of other clusters would. A volume cannot have both access modes.
func (w *world) volumeFor(claim string) {
	w.Helper()
	w.volumeWith(corev1.ReadWriteOnce, claim)
	w.volumeWith(corev1.ReadWriteOncePod, claim)
}

func (w *world) volumeWith(mode corev1.PersistentVolumeAccessMode, claim string) {
	w.Helper()
	folder, err := os.MkdirTemp(env.records, w.ns+"-volume-")
	w.must(err, "make the folder of a volume")
	volume := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: filepath.Base(folder)},
		Spec: corev1.PersistentVolumeSpec{
			Capacity:               corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")},
			AccessModes:            []corev1.PersistentVolumeAccessMode{mode},
			ClaimRef:               &corev1.ObjectReference{Namespace: w.ns, Name: claim},
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: folder}},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: hostname, Operator: corev1.NodeSelectorOpIn, Values: []string{safeNode}}},
			}}}},
		},
	}
	w.create(volume)
	w.Cleanup(func() { _ = env.api.Delete(w.ctx, volume) })
}
