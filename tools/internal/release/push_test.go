package release

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/tools/image"
)

// localRegistry is a registry on loopback that wants a password.
type localRegistry struct {
	host    string
	network http.RoundTripper // reaches this registry only, even if Push chooses another
	dials   atomic.Int32
}

// startRegistry also gives the test an empty Docker configuration.
func startRegistry(t *testing.T) *localRegistry {
	t.Helper()
	handler := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user != "ann" || password != "secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	r := &localRegistry{host: server.Listener.Addr().String()}
	r.network = &http.Transport{DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
		r.dials.Add(1)
		if address != r.host {
			return nil, fmt.Errorf("%s is not the test's registry", address)
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}}
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	write(t, filepath.Join(os.Getenv("DOCKER_CONFIG"), "config.json"), []byte("{}"))
	return r
}

func (r *localRegistry) logIn(t *testing.T) {
	t.Helper()
	config := fmt.Appendf(nil, `{"auths": {%q: {"username": "ann", "password": "secret"}}}`, r.host)
	write(t, filepath.Join(os.Getenv("DOCKER_CONFIG"), "config.json"), config)
}

// wantImages pulls the images of a release and compares them with its archives.
func (r *localRegistry) wantImages(t *testing.T, o Options, architectures ...string) {
	t.Helper()
	for _, short := range installedImages {
		tag, err := name.NewTag(r.host+"/team/"+short+":"+o.Version, name.StrictValidation)
		must(t, err)
		index, err := remote.Index(tag, remote.WithTransport(r.network), remote.WithAuthFromKeychain(authn.DefaultKeychain))
		must(t, err)
		must(t, validate.Index(index))
		manifest, err := index.IndexManifest()
		must(t, err)
		var got, want []string
		for _, m := range manifest.Manifests {
			got = append(got, m.Platform.String()+" "+m.Digest.String())
		}
		for _, arch := range architectures {
			archive, err := image.Read(bytes.NewReader(read(t, o.folder(), "image-"+short+"-"+o.Version+"-linux-"+arch+".tar")))
			must(t, err)
			digest, err := archive.Image.Digest()
			must(t, err)
			want = append(want, "linux/"+arch+" "+digest.String())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has %q, want %q", tag, got, want)
		}
	}
}

func TestPushPutsBothArchitecturesUnderOneTag(t *testing.T) {
	r, o := startRegistry(t), smallRelease(t)
	o.ImagePrefix, o.Platforms = r.host+"/team", "linux/amd64,linux/arm64"
	must(t, Build(t.Context(), o))
	o.ImagePrefix = "" // the release knows it

	wantError(t, Push(t.Context(), o, r.network), "docker login "+r.host)
	r.logIn(t)
	for range 2 {
		must(t, Push(t.Context(), o, r.network))
		r.wantImages(t, o, "amd64", "arm64")
	}
}

// onlyInstalled is a registry that has no repositories for the examples, and creates none at a push.
type onlyInstalled struct{ http.RoundTripper }

func (n onlyInstalled) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.Contains(r.URL.Path, "/example-") {
		return n.RoundTripper.RoundTrip(r)
	}
	answer := httptest.NewRecorder()
	http.Error(answer, `{"errors": [{"code": "NAME_UNKNOWN"}]}`, http.StatusNotFound)
	response := answer.Result()
	response.Request = r
	return response, nil
}

func TestARefusedExampleDoesNotKeepTheInstalledImagesFromBeingPushed(t *testing.T) {
	r, o := startRegistry(t), smallRelease(t)
	r.logIn(t)
	o.ImagePrefix, o.Images = r.host+"/team", append(o.Images, "example-hello:./cmd/operator")
	must(t, Build(t.Context(), o))

	wantError(t, Push(t.Context(), o, onlyInstalled{r.network}), "example-hello", "NAME_UNKNOWN")
	r.wantImages(t, o, "amd64")
}

func TestHelmPushesTheChartsWithDockersCredentials(t *testing.T) {
	programs.Need(t, programs.Make, programs.Helm)
	r, o := startRegistry(t), smallRelease(t)
	r.logIn(t)
	must(t, Build(t.Context(), o))
	home := t.TempDir()
	env := []string{"HELM_CONFIG_HOME=" + home, "HELM_CACHE_HOME=" + home}
	run(t, repository, env, "make", "release-push-charts", "VERSION="+o.Version, "RELEASE_DIR="+o.Dir, "IMAGE_PREFIX="+r.host+"/team", "HELM_PUSH_FLAGS=--plain-http")
	for _, chart := range []string{crdChart, operatorChart} {
		run(t, home, env, programs.Path(t, programs.Helm), "pull", "--plain-http", "oci://"+r.host+"/team/charts/"+chart, "--version", strings.TrimPrefix(o.Version, "v"))
		if !bytes.Equal(read(t, home, o.chartFile(chart)), read(t, o.folder(), o.chartFile(chart))) {
			t.Errorf("the registry has another %s than the release", chart)
		}
	}
}

func TestPushNeverAssumesARegistry(t *testing.T) {
	r, o := startRegistry(t), smallRelease(t)
	r.logIn(t)
	must(t, Build(t.Context(), o))
	for _, o.ImagePrefix = range []string{"", "workpull", "team/jobs"} {
		wantError(t, Push(t.Context(), o, r.network), "names no registry", "IMAGE_PREFIX=registry.example/workpull")
	}
	if n := r.dials.Load(); n > 0 {
		t.Errorf("Push opened %d connections, want none", n)
	}

	var printed strings.Builder
	o.ImagePrefix, o.Log = r.host+"/team", &printed
	must(t, Push(t.Context(), o, r.network))
	r.wantImages(t, o, "amd64")
	if want := "still name the images in workpull."; !strings.Contains(printed.String(), want) {
		t.Errorf("Push printed %q, want %q", &printed, want)
	}
}

func TestPushRefusesAnIncompleteRelease(t *testing.T) {
	r, o := startRegistry(t), smallRelease(t)
	o.ImagePrefix = r.host + "/team"
	wantError(t, Push(t.Context(), o, r.network), "make release VERSION="+o.Version)

	must(t, Build(t.Context(), o))
	renamed := o
	renamed.Version = "v1.2.3"
	must(t, os.CopyFS(renamed.folder(), os.DirFS(o.folder())))
	wantError(t, Push(t.Context(), renamed, r.network), "was built as "+o.Version)

	last := filepath.Join(o.folder(), "image-workpull-"+o.Version+"-linux-amd64.tar")
	must(t, os.Truncate(last, 2048))
	wantError(t, Push(t.Context(), o, r.network), "does not match checksums.txt")
	must(t, os.Remove(last))
	wantError(t, Push(t.Context(), o, r.network), last)

	o.Platforms = "darwin/arm64"
	must(t, Build(t.Context(), o))
	wantError(t, Push(t.Context(), o, r.network), "has no images")
	if n := r.dials.Load(); n > 0 {
		t.Errorf("Push opened %d connections, want none", n)
	}
}
