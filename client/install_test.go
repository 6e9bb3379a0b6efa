package client_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
)

func TestPythonPackage(t *testing.T) {
	t.Parallel()
	runToEnd(t, pythonScript(t, "python/test_workpull.py"))
}

func TestTypeScriptPackage(t *testing.T) {
	t.Parallel()
	runToEnd(t, nodeScript(t, "typescript/workpull.test.mjs"))
}

// pythonScript installs the package, and returns the unstarted command of a script that imports it.
func pythonScript(t *testing.T, script string) *exec.Cmd {
	t.Helper()
	python := programs.Path(t, programs.Pip)
	source, project := copyProject(t, "python", script)
	runToEnd(t, commandIn(project, python, "-m", "pip", "--isolated", "install",
		"--no-build-isolation", "--no-index", "--no-cache-dir", "--target", project, source))
	return commandIn(project, python, filepath.Base(script))
}

// nodeScript is like pythonScript, with npm.
func nodeScript(t *testing.T, script string) *exec.Cmd {
	t.Helper()
	programs.Need(t, programs.Node, programs.NPM)
	source, project := copyProject(t, "typescript", script)
	runToEnd(t, commandIn(project, "npm", "install", "--install-links",
		"--offline", "--no-audit", "--no-update-notifier", "--cache", t.TempDir(), "--prefix", project, source))
	// Debian 12 has Node.js 18, which needs this flag.
	return commandIn(project, "node", "--experimental-global-webcrypto", filepath.Base(script))
}

// copyProject copies a package, because pip writes into its source. The script gets a folder of its
// own, where it finds only what is installed.
func copyProject(t *testing.T, folder, script string) (source, project string) {
	t.Helper()
	source, project = t.TempDir(), t.TempDir()
	if err := os.CopyFS(source, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}
	// pip would prefer the files that an earlier installation has left.
	if err := os.RemoveAll(filepath.Join(source, "build")); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(script)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(project, filepath.Base(script)), text, 0o600); err != nil {
		t.Fatal(err)
	}
	return source, project
}

func commandIn(folder, program string, args ...string) *exec.Cmd {
	command := exec.Command(program, args...)
	command.Dir = folder
	testchild.EndWithParent(command)
	return command
}

func runToEnd(t *testing.T, command *exec.Cmd) {
	t.Helper()
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
}
