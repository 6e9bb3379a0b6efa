package agent

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/workpull/operator/runtime/node"
)

// headBytes is how much of a program is read to check it. Linux reads as much of a #! line.
const headBytes = 256

// plainWord is an argument of env that is no option and no variable, and needs no unquoting.
var plainWord = regexp.MustCompile(`^[\w./][-\w./+]*$`)

// commandError says why a command cannot be started.
type commandError struct{ node.SettingError }

func (e *commandError) Error() string { return e.Cause }

func (e *commandError) Unwrap() error { return &e.SettingError }

// findProgram returns the path of a command's program. It refuses a program that no job could run,
// because the kernel's own errors name neither the file nor the cause.
func findProgram(args []string) (string, error) {
	if len(args) == 0 || args[0] == "" {
		return "", &commandError{node.SettingError{Setting: "command", Cause: "the command is empty: want a program and its arguments"}}
	}
	path, err := lookPath(args[0])
	if err == nil {
		err = checkScript(path)
	}
	if err != nil {
		return "", &commandError{node.SettingError{Setting: "command", Cause: fmt.Sprintf("the command %.200q %v", args[0], err)}}
	}
	return path, nil
}

// lookPath is exec.LookPath. Its error continues a sentence that begins with the name.
func lookPath(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err == nil || errors.Is(err, exec.ErrDot) { // the user has put "." into PATH
		return path, nil
	}
	file, statErr := os.Stat(name)
	switch {
	case statErr != nil && strings.ContainsAny(name, " \t\n"):
		return "", errors.New(`was not found: no shell splits it into words, so list each argument, such as [python3, job.py], or use [sh, -c, "…"]`)
	case !strings.Contains(name, "/") && statErr == nil && !file.IsDir():
		return "", fmt.Errorf("is not in PATH: write ./%s for the file in the working directory", name)
	case !strings.Contains(name, "/"):
		return "", fmt.Errorf("is not an executable file in PATH: install it, or give its path (PATH is %s)", os.Getenv("PATH"))
	case errors.Is(statErr, fs.ErrNotExist) && !filepath.IsAbs(name):
		directory, _ := os.Getwd()
		return "", fmt.Errorf("does not exist in the working directory %s", directory)
	case errors.Is(statErr, fs.ErrNotExist):
		return "", errors.New("does not exist")
	case statErr != nil:
		return "", fmt.Errorf("cannot be reached by user %d: %w", os.Geteuid(), withoutPath(statErr))
	case file.IsDir():
		return "", errors.New("is a directory: want a program")
	}
	return "", fmt.Errorf("is not executable by user %d: run chmod a+rx on it, set defaultMode: 0555 on its volume, or put its interpreter first, such as [sh, %s]",
		os.Geteuid(), name)
}

// checkScript checks the first line of a program that is a text file. Its error continues a sentence, as that of lookPath.
func checkScript(path string) error {
	head := readHead(path)
	line, _, complete := bytes.Cut(head, []byte("\n"))
	switch {
	case head == nil: // a compiled program need not be readable
		return nil
	case bytes.HasPrefix(head, []byte("\xff\xfe")), bytes.HasPrefix(head, []byte("\xfe\xff")):
		return errors.New("is UTF-16 text: save it as UTF-8 without a byte-order mark")
	case bytes.HasPrefix(head, []byte("\xef\xbb\xbf")):
		return errors.New("begins with a byte-order mark: save it as UTF-8 without one")
	case !bytes.HasPrefix(head, []byte("#!")) && bytes.IndexByte(head, 0) >= 0: // compiled
		return nil
	case bytes.IndexByte(line, '\r') >= 0:
		return errors.New("has carriage returns in its line ends, as Windows writes them: save it with LF line ends")
	case !bytes.HasPrefix(head, []byte("#!")):
		return errors.New("does not name its interpreter: make a line such as #!/bin/sh its very first")
	case !complete && len(head) == headBytes:
		return nil
	}
	return checkInterpreter(strings.Fields(string(line[len("#!"):])))
}

// checkInterpreter checks the words of a #! line.
func checkInterpreter(words []string) error {
	if len(words) == 0 || !strings.Contains(words[0], "/") {
		return errors.New("has no path in its first line: want a line such as #!/bin/sh")
	}
	if err := checkInstalled(words[0]); err != nil || filepath.Base(words[0]) != "env" {
		return err
	}
	// env starts the real interpreter. With -S, it splits the rest of the line into words.
	rest := words[1:]
	splits := len(rest) > 0 && rest[0] == "-S"
	if splits {
		rest = rest[1:]
	}
	if len(rest) == 0 || !plainWord.MatchString(rest[0]) {
		return nil // other forms are not checked
	}
	if len(rest) > 1 && !splits && runtime.GOOS == "linux" {
		return fmt.Errorf("has arguments after env %s in its first line, which Linux takes as part of the name: remove them, or write env -S %[1]s", rest[0])
	}
	return checkInstalled(rest[0])
}

func checkInstalled(interpreter string) error {
	if _, err := exec.LookPath(interpreter); err != nil && !errors.Is(err, exec.ErrDot) {
		return fmt.Errorf("needs the interpreter %q, which was not found: install it, or change the script's first line", interpreter)
	}
	return nil
}

// readHead returns the start of a file, or nil if it is unreadable.
func readHead(path string) []byte {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, headBytes))
	if err != nil {
		return nil
	}
	return head
}
