package pebble_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/queue/pebble"
)

const (
	// userVariable holds what a child does, its umask and the queue's directory.
	userVariable = "PEBBLE_TEST_USER"
	// The users of two images, and the pod's fsGroup.
	firstUser, secondUser, fsGroup = 61001, 61002, 61000
)

// groupVolume returns the queue's directory on a volume that the kubelet has prepared for fsGroup.
func groupVolume(t *testing.T) string {
	t.Helper()
	root, err := os.MkdirTemp("/tmp", "pebble-volume") //nolint:usetesting // other users cannot enter t.TempDir
	require.NoError(t, err)
	t.Cleanup(func() {
		_ = exec.Command("chmod", "-R", "u+rwX", root).Run()
		require.NoError(t, os.RemoveAll(root))
	})
	if os.Getuid() == 0 {
		require.NoError(t, os.Chown(root, 0, fsGroup))
	}
	require.NoError(t, os.Chmod(root, 0o775|fs.ModeSetgid))
	return filepath.Join(root, "queue")
}

// as runs a step of TestChildOfAnotherUser and returns its output. Only root can change the user.
func as(t *testing.T, user uint32, umask int, step, dir string) string {
	t.Helper()
	// The path of the test's program may be closed to the user.
	command := exec.CommandContext(await.Context(t), "/proc/self/exe", "-test.run", "^TestChildOfAnotherUser$")
	command.Env = append(os.Environ(), fmt.Sprintf("%s=%s %d %s", userVariable, step, umask, dir))
	if os.Getuid() == 0 {
		command.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: user, Gid: user, Groups: []uint32{fsGroup}}}
	}
	testchild.EndWithParent(command)
	out, err := command.CombinedOutput()
	require.NoError(t, err, "%s as user %d: %s", step, user, out)
	return string(out)
}

func TestChildOfAnotherUser(t *testing.T) {
	order := strings.Fields(os.Getenv(userVariable))
	if len(order) == 0 {
		return
	}
	step, dir := order[0], order[2]
	umask, err := strconv.Atoi(order[1])
	require.NoError(t, err)
	syscall.Umask(umask)
	q := pebble.New(dir, append(small, firstSample().clock())...)
	defer closeQueue(t, q)
	if _, err = pebble.FinishRestore(dir); err == nil { // as a producer starts
		_, _, err = q.Load(within(t))
	}
	if step == "fail" {
		require.Error(t, err)
		require.NotErrorIs(t, err, pebble.ErrLocked)
		fmt.Printf("%q\n", err)
		return
	}
	require.NoError(t, err)
	require.NoError(t, pebble.Flush(q))
	if step == "restore" {
		var archive bytes.Buffer
		m := maintain(t, dir)
		_, err = m.Backup(&archive, "", checkpointOf(t, q))
		require.NoError(t, err)
		_, err = m.Restore(within(t), &archive)
		require.NoError(t, err)
	}
}

// requireShared checks the modes of everything on the volume.
func requireShared(t *testing.T, dir string) {
	t.Helper()
	require.NoError(t, filepath.Walk(filepath.Dir(dir), func(path string, info fs.FileInfo, err error) error {
		require.NoError(t, err)
		want := fs.FileMode(0o060)
		if info.IsDir() {
			want = 0o070 | fs.ModeSetgid
		}
		require.Equal(t, want, info.Mode()&(0o072|fs.ModeSetgid), "%s has the mode %s", path, info.Mode())
		return nil
	}))
}

// ofFirstRelease puts a queue in dir with the owner and the modes that the first release gave it.
func ofFirstRelease(t *testing.T, dir string) {
	t.Helper()
	require.NoError(t, os.CopyFS(dir, os.DirFS(firstSample().unpack(t))))
	require.NoError(t, filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		mode := fs.FileMode(0o644)
		if info.IsDir() {
			mode = 0o755 | fs.ModeSetgid
		}
		if os.Getuid() == 0 {
			err = errors.Join(err, os.Chown(path, firstUser, fsGroup))
		}
		return errors.Join(err, os.Chmod(path, mode))
	}))
}

func TestAnotherUserOfTheGroupTakesOver(t *testing.T) {
	for _, umask := range []int{0, 0o022, 0o077} {
		t.Run(fmt.Sprintf("umask %03o", umask), func(t *testing.T) {
			dir := groupVolume(t)
			for _, user := range []uint32{firstUser, secondUser, firstUser} {
				as(t, user, umask, "restore", dir) // the next user finishes it
				requireShared(t, dir)
			}
		})
	}
	t.Run("a queue of the first release", func(t *testing.T) {
		dir := groupVolume(t)
		ofFirstRelease(t, dir)
		ofFirstRelease(t, dir+".replaced")
		as(t, firstUser, 0o022, "open", dir)
		requireShared(t, dir)
		as(t, secondUser, 0o022, "open", dir)
		q := pebble.New(dir, firstSample().clock())
		defer closeQueue(t, q)
		firstSample().load(t, q, 4)
	})
}

func TestOtherFilesKeepTheirModes(t *testing.T) {
	dir := filepath.Dir(groupVolume(t))
	other := filepath.Join(dir, "notes.txt")
	require.NoError(t, os.WriteFile(other, nil, 0o600))
	q := pebble.New(dir, small...)
	defer closeQueue(t, q)
	loadNew(t, q)
	info, err := os.Stat(other)
	require.NoError(t, err)
	require.Equal(t, fs.FileMode(0o600), info.Mode())
}

// The group of a directory without the setgid bit may be that of all users.
func TestAPrivateQueueStaysPrivate(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Chmod(dir, 0o700))
	q := pebble.New(dir, small...)
	defer closeQueue(t, q)
	loadNew(t, q)
	info, err := os.Stat(dir)
	require.NoError(t, err)
	require.Equal(t, fs.FileMode(0o700), info.Mode().Perm())
}

func TestAnUnusableDirectoryIsExplained(t *testing.T) {
	const setGroup = "fsGroupChangePolicy: Always"
	user := os.Getuid()
	if user == 0 {
		user = secondUser
	}
	for name, test := range map[string]struct {
		script string // runs in the volume, which has a queue of the first user
		path   string // in the volume
		remedy string
	}{
		"the files are another user's":  {"chmod a-w queue queue/*", "/queue", setGroup},
		"only the lock can be written":  {"chmod a-w queue; touch queue/LOCK; chmod 666 queue/LOCK", "/queue ", setGroup},
		"a file cannot be read":         {"chmod g+w queue; rm -f queue/LOCK; chmod 0 queue/MANIFEST*", "/queue/MANIFEST", setGroup},
		"the volume cannot be written":  {"rm -r queue; chmod a-w .", " ", setGroup},
		"the volume cannot be entered":  {"chmod 0 .", " ", setGroup},
		"a restore cannot be finished":  {"cp -a queue queue.restore; chmod a-w .", " ", setGroup},
		"the old queue cannot be moved": {"cp -a queue queue.restore; chmod a-w queue queue/*", "/queue", setGroup},
		"the path is a file":            {"rm -r queue; touch queue", "/queue is not a directory", "remove it"},
		"the path is a broken link":     {"rm -r queue; ln -s nowhere queue", "/queue is not a directory", "remove it"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := groupVolume(t)
			ofFirstRelease(t, dir)
			script := exec.CommandContext(t.Context(), "sh", "-ec", test.script)
			script.Dir = filepath.Dir(dir)
			require.NoError(t, script.Run())
			line, _, _ := strings.Cut(as(t, secondUser, 0o022, "fail", dir), "\n")
			t.Log(line)
			require.NotContains(t, line, `\n`)
			require.Less(t, len(line), 370, "kubectl get shows about 400 bytes")
			for _, want := range []string{script.Dir + test.path, fmt.Sprint("user ", user), test.remedy} {
				require.Contains(t, line, want)
			}
		})
	}
}

// unlockable is a file system whose locks fail.
type unlockable struct {
	vfs.FS
	err error
}

func (u *unlockable) Lock(string) (io.Closer, error) { return nil, u.err }

func TestAFailedLockIsNotAHeldLock(t *testing.T) {
	for want, cause := range map[string]error{
		"is on a read-only volume": &fs.PathError{Op: "open", Path: "/queue/LOCK", Err: syscall.EROFS},
		"has no file locks":        syscall.ENOLCK,
		"too many open files":      &fs.PathError{Op: "open", Path: "/queue/LOCK", Err: syscall.EMFILE},
	} {
		disk := pebble.WithFS(&unlockable{vfs.NewMem(), cause})
		q := pebble.New("/queue", disk)
		_, _, err := q.Load(within(t))
		closeQueue(t, q)
		require.NotErrorIs(t, err, pebble.ErrLocked)
		require.ErrorIs(t, err, cause)
		require.ErrorContains(t, err, want)
		_, err = pebble.Maintain("/queue", disk)
		require.ErrorContains(t, err, want)
	}
}
