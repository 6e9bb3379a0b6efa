package release

import (
	"bytes"
	"strings"
	"testing"
)

func TestEachLibraryOfTheReleasedProgramsHasItsNotices(t *testing.T) {
	if testing.Short() {
		t.Skip("it lists the packages of four programs")
	}
	b := builder{Options: Options{Root: repository}}
	for pkg, want := range map[string]string{
		relay.pkg: "AWS SDK for Go\nCopyright", plugin.pkg: "==== k8s.io/client-go v",
		"./cmd/operator": "==== sigs.k8s.io/controller-runtime v", "./cmd/workpull": "==== github.com/tochemey/goakt/",
	} {
		notices, err := b.notices(t.Context(), "linux/amd64", pkg)
		must(t, err)
		if !strings.Contains(string(notices), want) {
			t.Errorf("the notices of %s lack %q", pkg, want)
		}
	}
	if appendLegalFiles(new(bytes.Buffer), "example.com/library", t.TempDir()) == nil {
		t.Error("a library without a license was accepted")
	}
}
