package release

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// buildTags are those of GO_BUILD in make/settings.mk, which explains them.
const buildTags = "grpcnotrace"

// compile builds the package in a folder of the repository, and returns the path of the program. Go runs in that
// folder, so that the package may be in any module. A second call with the same arguments links nothing.
func (b builder) compile(ctx context.Context, p platform, name, pkg string) (string, error) {
	program := filepath.Join(b.scratch, p.os(), p.arch(), name)
	cmd := b.goCommand(ctx, p, pkg, "build", "-ldflags", "-s -w -X "+module+"/internal/version.release="+b.Version, "-o", program)
	if _, err := output(ctx, cmd); err != nil {
		return "", fmt.Errorf("build %s for %s: %w", pkg, p, err)
	}
	return program, nil
}

// goCommand returns a command of Go for the package in a folder, with the settings of a release.
func (b builder) goCommand(ctx context.Context, p platform, pkg, verb string, flags ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "go", append([]string{verb, "-buildvcs=false", "-trimpath", "-tags", buildTags}, flags...)...)
	cmd.Dir = filepath.Join(b.Root, pkg)
	// The caller's workspace, experiments and processor level must not reach a release.
	cmd.Env = append(os.Environ(), "GOOS="+p.os(), "GOARCH="+p.arch(), "CGO_ENABLED=0", "GOWORK=off", "GOAMD64=v1", "GOARM64=v8.0",
		"GOEXPERIMENT=", "GOFIPS140=off")
	return cmd
}

// output runs a command and returns its standard output. An error includes its standard error.
func output(ctx context.Context, cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
