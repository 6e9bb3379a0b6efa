package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
)

// relayImage is the NAME of the relay's image.
const relayImage = "relay"

// program is a program that users download and run on their own machines.
type program struct {
	name    string // of the file in its archive
	pkg     string
	builtAs string // the NAME of its image if it has one, so that it is linked once for both
}

var (
	plugin = program{name: "kubectl-workpull", pkg: "./cmd/kubectl-workpull", builtAs: "plugin"}
	relay  = program{name: "workpull-relay", pkg: "./relay/cmd/workpull-relay", builtAs: relayImage}
)

func (b builder) programFile(prog program, p platform) string {
	return fmt.Sprintf("%s-%s-%s-%s.tar.gz", prog.name, b.Version, p.os(), p.arch())
}

// writePrograms writes the archives of the kubectl plug-in and the relay for a platform.
func (b builder) writePrograms(ctx context.Context, p platform) error {
	license, err := os.ReadFile(filepath.Join(b.Root, "LICENSE"))
	if err != nil {
		return err
	}
	for _, prog := range []program{plugin, relay} {
		file := b.programFile(prog, p)
		b.logf("  %s", file)
		path, err := b.compile(ctx, p, prog.builtAs, prog.pkg)
		if err != nil {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		notices, err := b.notices(ctx, p, prog.pkg)
		if err != nil {
			return err
		}
		if err := b.writeTarball(file, []member{{"LICENSE", 0o644, license}, {noticesFile, 0o644, notices}, {prog.name, 0o755, data}}); err != nil {
			return err
		}
	}
	return nil
}
