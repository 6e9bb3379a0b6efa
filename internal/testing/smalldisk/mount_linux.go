package smalldisk

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// Mount mounts a file system of a size such as "24m" until the test ends. It returns its folder, and a function that
// gives it more room. Without the right to mount, the test is skipped.
func Mount(t *testing.T, size string) (folder string, grow func()) {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("only root can mount a small file system")
	}
	folder, err := os.MkdirTemp("", "workpull-small-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := os.Remove(folder); err != nil {
			t.Error(err)
		}
	})
	if err := unix.Mount("tmpfs", folder, "tmpfs", 0, "mode=777,size="+size); err != nil {
		if errors.Is(err, unix.EPERM) {
			t.Skipf("this root may not mount: %v", err)
		}
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(folder, 0); err != nil {
			t.Errorf("unmount: %v", err)
		}
	})
	return folder, func() {
		t.Helper()
		if err := unix.Mount("", folder, "", unix.MS_REMOUNT, "size=1g"); err != nil {
			t.Fatal(err)
		}
	}
}
