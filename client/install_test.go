package client_test

import (
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/internal/tools/clientpack"
)

// project is a folder outside the checkout. The release's wheel and npm package are installed there, each once,
// and all scripts run there. So they find only what a user would get.
var project struct {
	folder     string
	wheel, npm installation
}

type installation struct {
	sync.Mutex
	program string // that has installed the package
}

func TestMain(m *testing.M) {
	var err error
	if project.folder, err = os.MkdirTemp("", "workpull-clients-"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(project.folder)
	m.Run()
}

func TestPythonPackage(t *testing.T) {
	t.Parallel()
	runToEnd(t, pythonScript(t, "python/test_workpull.py"))
	runToEnd(t, pythonScript(t, "python/test_handler.py"))
	runToEnd(t, pythonScript(t, "python/test_kinds.py"))
	runToEnd(t, pythonScript(t, "python/test_testing.py"))
	runToEnd(t, pythonScript(t, "python/test_tasks.py"))
}

func TestPythonPackageWithAiohttp(t *testing.T) {
	t.Parallel()
	runToEnd(t, asyncScript(t, "python/test_async.py"))
}

func TestTypeScriptPackage(t *testing.T) {
	t.Parallel()
	runToEnd(t, nodeScript(t, "typescript/workpull.test.mjs"))
	runToEnd(t, nodeScript(t, "typescript/testing.test.mjs"))
	runToEnd(t, nodeScript(t, "typescript/kinds.test.mjs"))
}

func TestCompilerFindsMistakesInKinds(t *testing.T) {
	t.Parallel()
	tsc := programs.Need(t, programs.TSC, programs.Node)[0]
	source := nodeScript(t, "testdata/mistakes.mts").Args[2]
	if err := os.Symlink(filepath.Join(tsc, "../../zod"), filepath.Join(project.folder, "node_modules/zod")); !os.IsExist(err) {
		require.NoError(t, err)
	}
	runToEnd(t, inProject(tsc, "--noEmit", "--strict", "--skipLibCheck", "--target", "es2022", "--module", "node16", source))
}

// npm cannot install a subfolder of a repository, so the root has a package.json too.
func TestNPMInstallsThePackageFromGit(t *testing.T) {
	t.Parallel()
	repository, application := t.TempDir(), t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(repository, "client/typescript/dist"), os.DirFS("typescript/dist")))
	root, err := os.ReadFile("../package.json")
	require.NoError(t, err)
	own, err := os.ReadFile("typescript/package.json")
	require.NoError(t, err)
	require.Equal(t, string(own), strings.ReplaceAll(string(root), "client/typescript/", ""))
	writeFile(t, repository, "package.json", string(root))
	writeFile(t, repository, "go.mod", "")
	writeFile(t, application, "package.json", "{}")
	git := programs.Path(t, programs.Git)
	for _, args := range [][]string{{"init", "-q"}, {"add", "."}, {"-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-qm", "test"}} {
		runToEnd(t, exec.Command(git, append([]string{"-C", repository}, args...)...))
	}
	runToEnd(t, inProject(programs.Path(t, programs.NPM),
		"install", "--no-audit", "--no-update-notifier", "--cache", t.TempDir(), "--prefix", application, "git+file://"+repository))
	runToEnd(t, inProject(programs.Path(t, programs.Node),
		writeFile(t, application, "use.mjs", `import { serve } from "workpull"; import { runJob } from "workpull/testing";`)))
	require.NoFileExists(t, filepath.Join(application, "node_modules/workpull/go.mod"))
}

func TestPackagesMaskSecrets(t *testing.T) {
	t.Parallel()
	cases, err := filepath.Abs("../internal/mask/testdata/cases.json")
	require.NoError(t, err)
	for _, script := range []*exec.Cmd{pythonScript(t, "python/test_mask.py"), nodeScript(t, "typescript/mask.test.mjs")} {
		script.Env = append(script.Environ(), "CASES="+cases)
		runToEnd(t, script)
	}
}

func TestPackagesRunBatches(t *testing.T) {
	t.Parallel()
	cases, err := filepath.Abs("../runtime/worker/testdata/batches.json")
	require.NoError(t, err)
	for _, script := range []*exec.Cmd{pythonScript(t, "python/test_batched.py"), nodeScript(t, "typescript/batched.test.mjs")} {
		script.Env = append(script.Environ(), "CASES="+cases)
		runToEnd(t, script)
	}
}

func TestScriptsRunOnTheChosenVersions(t *testing.T) {
	if testing.Short() {
		t.Skip("run make test-clients")
	}
	const python = "import sys; print('running on python3', sys.version)\n"
	dir := t.TempDir()
	plain := runToEnd(t, pythonScript(t, writeFile(t, dir, "plain.py", python)))
	async := runToEnd(t, asyncScript(t, writeFile(t, dir, "async.py", python+"import aiohttp; print('running on aiohttp', aiohttp.__version__)")))
	node := runToEnd(t, nodeScript(t, writeFile(t, dir, "node.mjs", "console.log('running on node', process.versions.node)")))
	programs.RequireVersion(t, programs.Python, plain)
	programs.RequireVersion(t, programs.Python, async)
	programs.RequireVersion(t, programs.Aiohttp, async)
	programs.RequireVersion(t, programs.Node, node)
}

// pythonScript returns the unstarted command of a script that imports the package. With -S, it finds no other package.
func pythonScript(t *testing.T, script string) *exec.Cmd {
	t.Helper()
	return inProject(installWheel(t), "-S", copyScript(t, script))
}

// asyncScript is like pythonScript, with aiohttp.
func asyncScript(t *testing.T, script string, args ...string) *exec.Cmd {
	t.Helper()
	installWheel(t)
	return inProject(programs.Path(t, programs.Aiohttp), append([]string{copyScript(t, script)}, args...)...)
}

// nodeScript is like pythonScript, with npm.
func nodeScript(t *testing.T, script string) *exec.Cmd {
	t.Helper()
	node := programs.Path(t, programs.Node)
	project.npm.install(t, clientpack.NPM, programs.NPM,
		"install", "--offline", "--no-audit", "--no-update-notifier", "--cache", "npm-cache", "--prefix", project.folder)
	// Debian 12 has Node.js 18, which needs this flag.
	return inProject(node, "--experimental-global-webcrypto", copyScript(t, script))
}

func installWheel(t *testing.T) (python string) {
	t.Helper()
	return project.wheel.install(t, clientpack.Wheel, programs.Pip,
		"-m", "pip", "--isolated", "install", "--no-index", "--no-cache-dir", "--target", project.folder)
}

// install runs a package manager with the arguments and an archive, unless that has succeeded before. It returns the program's path.
func (i *installation) install(t *testing.T, pack clientpack.Packer, manager programs.Program, args ...string) string {
	t.Helper()
	i.Lock()
	defer i.Unlock()
	if i.program == "" {
		program := programs.Path(t, manager)
		archive, err := pack(os.DirFS(".."), "v1.2.3-rc.1")
		require.NoError(t, err)
		runToEnd(t, inProject(program, append(args, writeFile(t, project.folder, archive.Name, string(archive.Data)))...))
		i.program = program
	}
	return i.program
}

// copyScript gives each copy a name of its own, because another test may be running the script.
func copyScript(t *testing.T, script string) string {
	t.Helper()
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	file, err := os.CreateTemp(project.folder, "*-"+filepath.Base(script))
	require.NoError(t, err)
	require.NoError(t, file.Close())
	return writeFile(t, project.folder, filepath.Base(file.Name()), string(text))
}

func inProject(program string, args ...string) *exec.Cmd {
	command := exec.Command(program, args...)
	command.Dir = project.folder
	testchild.EndWithParent(command)
	return command
}

func runToEnd(t *testing.T, command *exec.Cmd) string {
	t.Helper()
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
	require.NotRegexp(t, `skipped[= ][1-9]`, string(output), "a test of the script was skipped")
	return string(output)
}
