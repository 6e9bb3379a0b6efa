package stock

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
)

// checkMount refuses a folder in which a restore would not take effect. Mounts is the content of
// /proc/self/mountinfo. The fourth field of a line is the source's path, the fifth the mount point.
func checkMount(mounts, dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	var source, point string
	for line := range strings.Lines(mounts) {
		f := strings.Fields(line)
		if len(f) > 4 && len(f[4]) >= len(point) && strings.HasPrefix(dir+"/", strings.TrimSuffix(f[4], "/")+"/") {
			source, point = f[3], f[4]
		}
	}
	switch {
	case point == dir:
		return fmt.Errorf("the queue's folder %s is a mount point, which a restore cannot replace: keep the queue in a subfolder of its volume", dir)
	case strings.Contains(source, "/kubernetes.io~empty-dir/"):
		return errors.New("this queue is ephemeral, so the restore would be deleted with the pod: restore into a Producer with spec.queue.embedded.volumeClaimTemplate")
	}
	return nil
}
