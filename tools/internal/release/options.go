package release

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/workpull/operator/tools/image"
)

const (
	// module is the Go module of the product, and the address of its repository.
	module = "github.com/workpull/operator"
	// defaultPrefix is the prefix of the image names in charts/, config/ and the examples.
	defaultPrefix = "workpull"
	// maxVersion is the length at which the label helm.sh/chart, workpull-crds-VERSION, reaches 63 characters.
	maxVersion = 50
)

var (
	allPlatforms = []platform{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64"}
	// prefixCharacters excludes what an image name allows but the chart's schema does not, such as IPv6 addresses.
	prefixCharacters = regexp.MustCompile(`^[a-z0-9._:/-]+$`)
)

// platform is OS/ARCH in Go's terms.
type platform string

func (p platform) os() string   { return strings.Split(string(p), "/")[0] }
func (p platform) arch() string { return strings.Split(string(p), "/")[1] }

// Options describe a release. Push reads only the first group.
type Options struct {
	Version     string    // vX.Y.Z, with an optional pre-release
	Dir         string    // the release is the folder Dir/Version
	ImagePrefix string    // images are named ImagePrefix/NAME:Version; optional
	Log         io.Writer // for progress

	Root        string   // of the repository
	Images      []string // each is NAME:PACKAGE
	Platforms   string   // separated by commas or spaces; all if empty
	DownloadURL string   // where the folder will be published; the repository's releases if empty
	Kustomize   string   // the program
}

// Check returns an error for the first option that Build would refuse.
func (o Options) Check() error {
	if err := o.checkNames(); err != nil {
		return err
	}
	for _, entry := range o.Images {
		if name, pkg, _ := strings.Cut(entry, ":"); name == "" || pkg == "" {
			return fmt.Errorf("IMAGES has %q: want NAME:PACKAGE, such as operator:./cmd/operator", entry)
		}
	}
	if u, err := url.Parse(o.downloadURL()); err != nil || u.Host == "" || (u.Scheme != "https" && u.Scheme != "http") ||
		strings.ContainsAny(o.DownloadURL, "?# ") { // file names are appended to it
		return fmt.Errorf("DOWNLOAD_URL is %q: want the URL of a folder, such as https://downloads.example/workpull/%s", o.DownloadURL, o.Version)
	}
	if _, err := o.platforms(); err != nil {
		return err
	}
	return o.checkFolder()
}

// checkFolder refuses to replace anything but an empty folder or an earlier build of this version.
func (o Options) checkFolder() error {
	entries, err := os.ReadDir(o.folder())
	if errors.Is(err, fs.ErrNotExist) || (err == nil && len(entries) == 0) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%w: want a folder for the release, such as RELEASE_DIR=build/release", err)
	}
	if sums, err := readChecksums(o.folder()); err != nil || sums[o.chartFile(crdChart)] == "" {
		return fmt.Errorf("%s exists and is not a release of Workpull %s, so it is not replaced: move it away, or set another RELEASE_DIR",
			o.folder(), o.Version)
	}
	return nil
}

// checkNames checks the options from which the names of the folder and the images are formed.
func (o Options) checkNames() error {
	const want = "want vX.Y.Z with an optional pre-release, such as VERSION=v0.1.0 or VERSION=v0.2.0-rc.1"
	switch v := o.Version; {
	case v == "":
		return fmt.Errorf("VERSION is not set: %s", want)
	case semver.Canonical(v) != v, strings.HasSuffix(v, "-"): // a label cannot end in a dash
		return fmt.Errorf("VERSION is %q: %s", v, want)
	case len(v) > maxVersion:
		return fmt.Errorf("VERSION has %d characters: want at most %d, so that it fits into a label", len(v), maxVersion)
	case o.Dir == "":
		return fmt.Errorf("RELEASE_DIR is empty: want a folder, such as RELEASE_DIR=build/release")
	case strings.HasPrefix(o.Dir, "~"): // zsh and sh do not expand it after =
		return fmt.Errorf("RELEASE_DIR is %q: want a path without ~, such as RELEASE_DIR=$HOME/release", o.Dir)
	}
	host, _ := splitRegistry(o.prefix())
	if _, err := image.ParseRef(o.imageRef("operator")); err != nil || !prefixCharacters.MatchString(o.prefix()) || !validHost(host) {
		return fmt.Errorf("IMAGE_PREFIX is %q: want [HOST[:PORT]/]PATH in lower case, without a scheme, a tag or a final slash, "+
			"such as IMAGE_PREFIX=registry.example/workpull", o.ImagePrefix)
	}
	return nil
}

// validHost checks what the parser of image names does not. The chart's schema refuses an underscore in a host.
func validHost(host string) bool {
	_, port, hasPort := strings.Cut(host, ":")
	number, err := strconv.ParseUint(port, 10, 16)
	return !strings.Contains(host, "_") && (!hasPort || (err == nil && number > 0))
}

// platforms returns the chosen platforms, each once and in a fixed order.
func (o Options) platforms() ([]platform, error) {
	chosen := strings.Fields(strings.ReplaceAll(o.Platforms, ",", " "))
	for _, p := range chosen {
		if !slices.Contains(allPlatforms, platform(p)) {
			return nil, fmt.Errorf("PLATFORMS has %q: want some of %v, such as PLATFORMS=linux/arm64,darwin/arm64", p, allPlatforms)
		}
	}
	return slices.DeleteFunc(slices.Clone(allPlatforms), func(p platform) bool {
		return len(chosen) > 0 && !slices.Contains(chosen, string(p))
	}), nil
}

func (o Options) folder() string { return filepath.Join(o.Dir, o.Version) }

func (o Options) chartFile(chart string) string {
	return chart + "-" + strings.TrimPrefix(o.Version, "v") + ".tgz"
}

func (o Options) prefix() string { return cmp.Or(o.ImagePrefix, defaultPrefix) }

func (o Options) imageRef(name string) string { return o.prefix() + "/" + name + ":" + o.Version }

func (o Options) downloadURL() string {
	return strings.TrimSuffix(cmp.Or(o.DownloadURL, "https://"+module+"/releases/download/"+o.Version), "/")
}

func (o Options) logf(format string, args ...any) { fmt.Fprintf(o.Log, format+"\n", args...) }

// splitRegistry separates the registry's host from an image name. The host is empty if the name has none. As in
// containerd and docker, the first part is a host if it is localhost or has a dot or a port.
func splitRegistry(name string) (host, repository string) {
	first, rest, _ := strings.Cut(name, "/")
	if first == "localhost" || strings.ContainsAny(first, ".:") {
		return first, rest
	}
	return "", name
}
