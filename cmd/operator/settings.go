package main

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/workpull/operator/controllers/children"
)

// settings are the operator's flags.
type settings struct {
	image           children.StockImage
	relayImage      children.StockImage
	pullSecrets     []string
	fsGroup         *children.FSGroup // nil for auto
	metricsAddress  string
	healthAddress   string
	leaderElect     bool
	leaderNamespace string
	namespaces      []string
	log             zap.Options
}

// parseSettings reads the flags. An error names the flag and what it wants.
func parseSettings(args []string, output io.Writer) (settings, error) {
	var s settings
	var namespaces, pullPolicy, pullSecrets, fsGroup string
	flags := flag.NewFlagSet("operator", flag.ContinueOnError)
	flags.SetOutput(output)
	flags.StringVar(&s.image.Name, "producer-image", "",
		"image for producers and agents whose template names none (required)")
	flags.StringVar(&s.relayImage.Name, "relay-image", "",
		"image for the relays of spec.sources whose template names none; if --producer-image is PREFIX/workpull:TAG, the default is PREFIX/relay:TAG")
	flags.StringVar(&pullPolicy, "image-pull-policy", "",
		"pull policy for --producer-image and --relay-image: Always, IfNotPresent or Never; empty uses the Kubernetes default")
	flags.StringVar(&pullSecrets, "image-pull-secrets", "",
		"comma-separated names of image pull Secrets for producer, relay and worker pods; each must exist in the pod's namespace")
	flags.StringVar(&fsGroup, "producer-fs-group", "auto",
		"group ID for the volume of an embedded queue, if the template has no fsGroup; none leaves it to the platform, and auto is none on OpenShift and 65532 elsewhere")
	flags.StringVar(&s.metricsAddress, "metrics-bind-address", ":8080",
		"address to serve /metrics on; 0 disables it")
	flags.StringVar(&s.healthAddress, "health-probe-bind-address", ":8081",
		"address to serve /healthz and /readyz on; 0 disables them")
	flags.BoolVar(&s.leaderElect, "leader-elect", false,
		"enable leader election, so that only one of several replicas is active; with the variable REQUIRE_LEADER_ELECTION=true, it is always on")
	flags.StringVar(&s.leaderNamespace, "leader-election-namespace", "",
		"namespace of the leader election Lease; empty uses the operator's namespace")
	flags.StringVar(&namespaces, "watch-namespaces", "",
		"comma-separated namespaces to watch; empty watches all. If set, nodes are not watched")
	s.log.BindFlags(flags)
	if err := flags.Parse(args); err != nil {
		return s, err
	}
	if flags.NArg() > 0 {
		return s, fmt.Errorf("unexpected argument %q: the operator takes flags only, such as --leader-elect=true or --watch-namespaces=blue,green", flags.Arg(0))
	}
	// A kustomization that was written for one replica may have removed the flag, or switched it off.
	s.leaderElect = s.leaderElect || os.Getenv("REQUIRE_LEADER_ELECTION") == "true"
	if s.image.Name == "" {
		return s, fmt.Errorf("--producer-image is required: it is the image for Producers that do not set one in their template, and for agents")
	}
	s.image.PullPolicy = corev1.PullPolicy(pullPolicy)
	s.relayImage = children.StockImage{Name: cmp.Or(s.relayImage.Name, relayImageBeside(s.image.Name)), PullPolicy: s.image.PullPolicy}
	policies := []corev1.PullPolicy{"", corev1.PullAlways, corev1.PullIfNotPresent, corev1.PullNever}
	if !slices.Contains(policies, s.image.PullPolicy) {
		return s, fmt.Errorf("--image-pull-policy is %q: it must be Always, IfNotPresent or Never", pullPolicy)
	}
	for name, address := range map[string]string{
		"metrics-bind-address": s.metricsAddress, "health-probe-bind-address": s.healthAddress,
	} {
		if err := checkAddress(name, address); err != nil {
			return s, err
		}
	}
	var err error
	if s.fsGroup, err = parseFSGroup(fsGroup); err != nil {
		return s, err
	}
	if s.pullSecrets, err = splitNames("image-pull-secrets", "Secret", pullSecrets, validation.IsDNS1123Subdomain); err != nil {
		return s, err
	}
	s.namespaces, err = splitNames("watch-namespaces", "namespace", namespaces, validation.IsDNS1123Label)
	return s, err
}

// stockImageName matches the stock image under any prefix. A mirror without folders may call it workpull-workpull.
var stockImageName = regexp.MustCompile(`^([^@]+/(?:[^:/]+[_.-])?)workpull(?:(:[\w.-]+)(?:@.+)?)?$`)

// relayImageBeside returns the relay's image with the prefix and the tag of the stock image, so that a user who has moved
// the stock image needs no further setting. It returns "" for an image with another name, or with a digest and no tag.
// A guess could then give a database's password to an unrelated program, or to another version.
func relayImageBeside(stock string) string {
	parts := stockImageName.FindStringSubmatch(stock)
	if parts == nil {
		return ""
	}
	return parts[1] + "relay" + parts[2]
}

// parseFSGroup returns nil for auto.
func parseFSGroup(text string) (*children.FSGroup, error) {
	switch strings.ToLower(text) {
	case "auto", "":
		return nil, nil
	case "none":
		return new(children.NoFSGroup), nil
	}
	id, err := strconv.ParseInt(text, 10, 32)
	if err != nil || id < 1 {
		return nil, fmt.Errorf("--producer-fs-group is %q: it must be auto, none or a group ID from 1 to 2147483647", text)
	}
	return new(children.FSGroup(id)), nil
}

func checkAddress(name, address string) error {
	if address == "0" {
		return nil
	}
	if _, _, err := net.SplitHostPort(address); err != nil {
		return fmt.Errorf("--%s is %q: it must be host:port, :port or 0, such as :8080", name, address)
	}
	return nil
}

// splitNames returns the names of a comma-separated flag, each once.
func splitNames(flagName, kind, list string, check func(string) []string) ([]string, error) {
	var out []string
	for _, name := range strings.Split(list, ",") {
		name = strings.TrimSpace(name)
		if name == "" || slices.Contains(out, name) {
			continue
		}
		if errs := check(name); len(errs) > 0 {
			return nil, fmt.Errorf("--%s has %q, which is not a valid %s name: %s", flagName, name, kind, errs[0])
		}
		out = append(out, name)
	}
	return out, nil
}
