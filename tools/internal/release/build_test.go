package release

import (
	"bytes"
	"context"
	"crypto/x509"
	"debug/buildinfo"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"sigs.k8s.io/yaml"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/tools/image"
)

func TestFolderHoldsTheRelease(t *testing.T) {
	o := wholeRelease(t)
	o.Platforms, o.DownloadURL = "darwin/arm64,linux/arm64 linux/amd64,linux/amd64", "https://downloads.example/rc/"
	checkout := tree(t, o.Root)
	must(t, Build(t.Context(), o))
	files := tree(t, o.folder())

	t.Run("files", func(t *testing.T) {
		want := []string{
			"checksums.txt",
			"image-operator-v1.2.3-rc.1-linux-amd64.tar", "image-operator-v1.2.3-rc.1-linux-arm64.tar",
			"image-relay-v1.2.3-rc.1-linux-amd64.tar", "image-relay-v1.2.3-rc.1-linux-arm64.tar",
			"image-workpull-v1.2.3-rc.1-linux-amd64.tar", "image-workpull-v1.2.3-rc.1-linux-arm64.tar",
			"install.yaml", "krew.yaml",
			"kubectl-workpull-v1.2.3-rc.1-darwin-arm64.tar.gz",
			"kubectl-workpull-v1.2.3-rc.1-linux-amd64.tar.gz", "kubectl-workpull-v1.2.3-rc.1-linux-arm64.tar.gz",
			"workpull-1.2.3-rc.1.tgz", "workpull-1.2.3rc1-py3-none-any.whl", "workpull-crds-1.2.3-rc.1.tgz", "workpull-npm-1.2.3-rc.1.tgz",
			"workpull-relay-v1.2.3-rc.1-darwin-arm64.tar.gz",
			"workpull-relay-v1.2.3-rc.1-linux-amd64.tar.gz", "workpull-relay-v1.2.3-rc.1-linux-arm64.tar.gz",
		}
		if got := slices.Sorted(maps.Keys(files)); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		if !maps.Equal(tree(t, o.Root), checkout) {
			t.Error("the checkout was modified")
		}
		if got, want := string(read(t, o.folder(), checksumsFile)), run(t, o.folder(), nil, programs.Path(t, programs.SHA256Sum), want[1:]...); got != want {
			t.Errorf("checksums.txt is\n%swant\n%s", got, want)
		}
	})

	t.Run("plug-in", func(t *testing.T) {
		var krew struct {
			Spec struct {
				Version   string
				Platforms []struct {
					URI, SHA256, Bin string
					Selector         struct{ MatchLabels struct{ OS, Arch string } }
				}
			}
		}
		must(t, yaml.Unmarshal(read(t, o.folder(), krewManifest), &krew))
		if krew.Spec.Version != o.Version || len(krew.Spec.Platforms) != 3 {
			t.Fatalf("want version %s and 3 platforms, got %+v", o.Version, krew.Spec)
		}
		for _, p := range krew.Spec.Platforms {
			file := strings.TrimPrefix(p.URI, o.DownloadURL)
			if p.SHA256 != files[file] {
				t.Errorf("%s has the checksum %q, want %q", p.URI, p.SHA256, files[file])
			}
			members := unpack(t, o.folder(), file)
			if !bytes.Equal(members["LICENSE"].data, read(t, repository, "LICENSE")) || members[p.Bin].mode != 0o755 {
				t.Errorf("%s lacks LICENSE or an executable %s", file, p.Bin)
			}
			info, err := buildinfo.Read(bytes.NewReader(members[p.Bin].data))
			must(t, err)
			for _, want := range []string{"GOOS=" + p.Selector.MatchLabels.OS, "GOARCH=" + p.Selector.MatchLabels.Arch, "CGO_ENABLED=0"} {
				if !strings.Contains(info.String(), want+"\n") {
					t.Errorf("%s was not built with %s:\n%s", file, want, info)
				}
			}
		}
	})

	t.Run("the relay's archive has the program of its own module, with the version", func(t *testing.T) {
		members := unpack(t, o.folder(), "workpull-relay-v1.2.3-rc.1-darwin-arm64.tar.gz")
		program := members["workpull-relay"]
		info, err := buildinfo.Read(bytes.NewReader(program.data))
		must(t, err)
		if info.Main.Path != module+"/relay" || !strings.Contains(info.String(), "GOOS=darwin\n") {
			t.Errorf("want the relay for darwin, got\n%s", info)
		}
		if program.mode != 0o755 || !bytes.Contains(program.data, []byte(o.Version)) || len(members["LICENSE"].data) == 0 || len(members[noticesFile].data) == 0 {
			t.Errorf("want LICENSE, NOTICES and an executable with the version %s", o.Version)
		}
	})

	t.Run("the images that connect to PostgreSQL have the public root certificates, and their notices", func(t *testing.T) {
		for _, file := range []string{
			"image-workpull-v1.2.3-rc.1-linux-amd64.tar", "image-workpull-v1.2.3-rc.1-linux-arm64.tar", "image-relay-v1.2.3-rc.1-linux-amd64.tar",
		} {
			archive, err := image.Read(bytes.NewReader(read(t, o.folder(), file)))
			must(t, err)
			layers := mutate.Extract(archive.Image)
			members := untar(t, layers)
			must(t, layers.Close())
			if len(members[noticesFile].data) == 0 {
				t.Errorf("%s has no %s", file, noticesFile)
			}
			if !x509.NewCertPool().AppendCertsFromPEM(members["etc/ssl/certs/ca-certificates.crt"].data) {
				t.Errorf("%s has no certificate in etc/ssl/certs/ca-certificates.crt", file)
			}
		}
	})

	t.Run("charts have the files of helm package", func(t *testing.T) {
		packaged := t.TempDir()
		for _, chart := range []string{crdChart, operatorChart} {
			run(t, o.Root, nil, programs.Path(t, programs.Helm), "package", "charts/"+chart, "--version", "1.2.3-rc.1", "--destination", packaged)
			file := chart + "-1.2.3-rc.1.tgz"
			got, want := slices.Sorted(maps.Keys(unpack(t, o.folder(), file))), slices.Sorted(maps.Keys(unpack(t, packaged, file)))
			if !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
			run(t, o.folder(), nil, programs.Path(t, programs.Helm), "lint", "--strict", file)
		}
	})

	t.Run("another checkout gives the same bytes", func(t *testing.T) {
		if testing.Short() {
			t.Skip("it builds the release for three platforms again")
		}
		again := wholeRelease(t)
		again.Platforms, again.DownloadURL = o.Platforms, o.DownloadURL
		t.Setenv("GOAMD64", "v3")
		must(t, Build(t.Context(), again))
		if got := tree(t, again.folder()); !maps.Equal(got, files) {
			t.Errorf("got %v, want %v", got, files)
		}
	})
}

func TestArchivesChartAndManifestNameTheSameImages(t *testing.T) {
	for prefix, want := range map[string]string{
		"":                          "workpull",
		"team/jobs":                 "team/jobs",
		"registry.example":          "registry.example",
		"registry.example:5000/a/b": "registry.example:5000/a/b",
	} {
		t.Run(want, func(t *testing.T) {
			o := smallRelease(t)
			o.ImagePrefix = prefix
			must(t, Build(t.Context(), o))
			operator, producer := want+"/operator:v1.2.3-rc.1", want+"/workpull:v1.2.3-rc.1"
			for name, ref := range map[string]string{"operator": operator, "workpull": producer, "relay": want + "/relay:v1.2.3-rc.1"} {
				archive, err := image.Read(bytes.NewReader(read(t, o.folder(), "image-"+name+"-v1.2.3-rc.1-linux-amd64.tar")))
				must(t, err)
				if archive.Ref != ref {
					t.Errorf("the archive names %s, want %s", archive.Ref, ref)
				}
			}
			chart := run(t, o.folder(), nil, programs.Path(t, programs.Helm), "template", "workpull", "workpull-1.2.3-rc.1.tgz")
			for text, lines := range map[string][]string{
				chart: {"image: " + operator, "- --producer-image=" + producer, "helm.sh/chart: workpull-1.2.3-rc.1"},
				string(read(t, o.folder(), installManifest)): {"image: " + operator, "value: " + producer},
			} {
				for _, line := range lines {
					if !strings.Contains(text, " "+line+"\n") {
						t.Errorf("the line %q is missing from %.60q", line, text)
					}
				}
			}
		})
	}
}

func TestOnlyACompleteReleaseReplacesTheFolder(t *testing.T) {
	o := smallRelease(t)
	broken := o
	broken.Images = append(slices.Clone(o.Images), "absent:./cmd/absent")
	wantError(t, Build(t.Context(), broken), "build ./cmd/absent for linux/amd64")
	if left := tree(t, o.Dir); len(left) > 0 {
		t.Errorf("a failed build left %v", left)
	}

	must(t, Build(t.Context(), o))
	clean := tree(t, o.Dir)
	write(t, filepath.Join(o.folder(), "stale"), nil)
	before := tree(t, o.Dir)
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	wantError(t, Build(interrupted, o), "canceled")
	wantError(t, Build(t.Context(), broken), "absent")
	if got := tree(t, o.Dir); !maps.Equal(got, before) {
		t.Errorf("after failed builds: got %v, want %v", got, before)
	}

	must(t, Build(t.Context(), o))
	if got := tree(t, o.Dir); !maps.Equal(got, clean) {
		t.Errorf("after a second build: got %v, want %v", got, clean)
	}
}

func TestOnlyAReleaseIsReplaced(t *testing.T) {
	for file, want := range map[string]string{
		"v1.2.3/notes.txt":     "is not a release of Workpull",
		"v1.2.3/checksums.txt": "is not a release of Workpull",
		"v1.2.3":               "not a directory",
	} {
		o := Options{Version: "v1.2.3", Dir: t.TempDir()}
		write(t, filepath.Join(o.Dir, file), []byte("0123  another-1.2.3.tgz\n"))
		before := tree(t, o.Dir)
		wantError(t, Build(t.Context(), o), want, "RELEASE_DIR")
		if got := tree(t, o.Dir); !maps.Equal(got, before) {
			t.Errorf("got %v, want %v", got, before)
		}
	}
	empty := Options{Version: "v1.2.3", Dir: t.TempDir()}
	must(t, os.Mkdir(empty.folder(), 0o755))
	must(t, empty.Check())
}

func TestBadOptionsAreRefusedBeforeAnythingIsWritten(t *testing.T) {
	for _, c := range []struct {
		want   string
		set    func(*Options, string)
		values []string
	}{
		{"VERSION=v0.1.0", func(o *Options, v string) { o.Version = v },
			[]string{"", "0.1.0", "v1", "v0.1", "v01.2.3", "v1.2.3+build", "v1.2.3-", "v1.2.3-rc-", "v1.2.3 ", "..", "latest"}},
		{"at most 50", func(o *Options, v string) { o.Version = v }, []string{"v1.2.3-" + strings.Repeat("a", 44)}},
		{"IMAGE_PREFIX=registry.example/workpull", func(o *Options, v string) { o.ImagePrefix = v },
			[]string{"https://registry.example/a", "registry.example/", "/a", "a//b", "Team", "a b", "team:v1", "registry.example/a:v1", "[::1]:5000/a",
				"my_registry.example/a", "registry.example:99999/a", "registry.example:0"}},
		{"RELEASE_DIR=$HOME/release", func(o *Options, v string) { o.Dir = v }, []string{"~/release"}},
		{"PLATFORMS=linux/arm64,darwin/arm64", func(o *Options, v string) { o.Platforms = v },
			[]string{"amd64", "linux", "linux/x86_64", "linux/amd64,windows/amd64"}},
		{"https://downloads.example/", func(o *Options, v string) { o.DownloadURL = v },
			[]string{"downloads.example", "ftp://downloads.example", "https://downloads.example/a?b=c", "https://downloads.example/a#b", "https://downloads.example/a b"}},
		{"operator:./cmd/operator", func(o *Options, v string) { o.Images = []string{v} }, []string{"operator", ":./cmd/operator"}},
	} {
		for _, value := range c.values {
			t.Run(value, func(t *testing.T) {
				o := Options{Version: "v1.2.3", Dir: filepath.Join(t.TempDir(), "release")}
				c.set(&o, value)
				wantError(t, Build(t.Context(), o), c.want)
				if _, err := os.Stat(o.Dir); err == nil {
					t.Error("the folder was created")
				}
			})
		}
	}
}

func TestMakefileBuildsWithTheSameTags(t *testing.T) {
	programs.Need(t, programs.Make)
	if want := fmt.Sprintf(" -tags %s ", buildTags); !strings.Contains(run(t, repository, nil, "make", "-n", "build"), want) {
		t.Errorf("make build does not use%s", want)
	}
}

func TestMakefileQuotesThePathOfTheClone(t *testing.T) {
	programs.Need(t, programs.Make)
	clone := filepath.Join(t.TempDir(), "Ann's Projects")
	run(t, repository, nil, "sh", "-ec", `mkdir "$0"; cp -R Makefile make tools "$0"`, clone)
	out := run(t, clone, nil, "env", "-u", "MAKEFLAGS", "make", "-n", "--no-print-directory", "demo", "local-install", "test-all", "images", "lint-go", "verify-api", "check-all")
	if quoted := strings.Count(out, `Ann'\''s Projects'`); quoted == 0 || quoted != strings.Count(out, "Projects") {
		t.Errorf("a command has the path of the clone without quotes:\n%s", out)
	}
}

func TestMakefileQuotesTheVariables(t *testing.T) {
	programs.Need(t, programs.Make)
	for _, variable := range []string{"VERSION", "RELEASE_DIR", "IMAGE_PREFIX", "PLATFORMS", "DOWNLOAD_URL"} {
		out := run(t, repository, nil, "env", "-u", "MAKEFLAGS", "make", "-n", "release", variable+"=Ann's files")
		if want := `'Ann'\''s files'`; !strings.Contains(out, want) {
			t.Errorf("make release does not pass %s as %s:\n%s", variable, want, out)
		}
	}
}

// The Makefile's own default of IMAGE_PREFIX must reach neither a release nor a push.
func TestMakefilePassesOnlyTheCallersPrefix(t *testing.T) {
	programs.Need(t, programs.Make)
	for _, target := range []string{"release", "release-push"} {
		for _, prefix := range []string{"", "registry.example/a"} {
			// The make that runs this test exports its own variables.
			args := []string{"-u", "IMAGE_PREFIX", "-u", "MAKEFLAGS", "make", "-n", target, "VERSION=v1.2.3"}
			if prefix != "" {
				args = append(args, "IMAGE_PREFIX="+prefix)
			}
			if out, want := run(t, repository, nil, "env", args...), "--image-prefix '"+prefix+"'"; !strings.Contains(out, want) {
				t.Errorf("make %s does not pass %s:\n%s", target, want, out)
			}
		}
	}
}
