// Package auth finds the caller of a request to the intake, by its address, an API key or a ServiceAccount token
// (docs/operate/security.md).
package auth

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"net/http"
	"strings"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/reread"
)

// maxCredentialBytes bounds a token or an API key.
const maxCredentialBytes = 8 << 10

// Options are the settings of a Guard.
type Options struct {
	// Namespace and Producer name the Producer.
	Namespace, Producer string
	// CallersFile has spec.intake.auth.callers as JSON.
	CallersFile string
	// APIKeysDir has a file for each apiKey of the callers.
	APIKeysDir string
	// Cluster signs the tokens. It is nil outside Kubernetes.
	Cluster *Cluster
	// Neighbors are the pods of the namespace. They are nil outside Kubernetes.
	Neighbors *Neighbors
	Logger    *slog.Logger
	Clock     clock.PassiveClock
}

// Guard checks credentials, and remembers the refusals that last. It is safe for concurrent use.
type Guard struct {
	Options
	audience string
	callers  *reread.Value[*callers]
	refusals refusals
}

// Refusal is the answer to a request that is not served. It has no part of a credential.
type Refusal struct {
	// Status is 401, 403 or 503.
	Status int
	// Problem is one of a few texts, but for the name of an authenticated caller. So a stranger cannot choose it.
	Problem string
	Wanted  string
}

// New reads the callers and their keys for the first time.
func New(o Options) (*Guard, error) {
	all, err := reread.Open("the callers and API keys", o.loadCallers, o.Logger, o.Clock)
	if err != nil {
		return nil, err
	}
	return &Guard{Options: o, audience: "workpull.dev/" + o.Namespace + "/" + o.Producer, callers: all}, nil
}

// Authenticate returns the caller whose credentials are in a header. A ServiceAccount that is not listed has no role.
func (g *Guard) Authenticate(ctx context.Context, header http.Header) (Caller, *Refusal) {
	credential, problem := bearer(header)
	if problem != "" {
		return Caller{}, g.unauthorized(problem)
	}
	// The time of a lookup by hash says nothing about the key.
	all, sum := g.callers.Get(), sha256.Sum256([]byte(credential))
	if caller, ok := all.byKey[sum]; ok {
		return caller, nil
	}
	if !strings.HasPrefix(credential, "eyJ") || !strings.Contains(credential, ".") { // a token begins with {" in base64
		return Caller{}, g.unauthorized("the API key is unknown")
	}
	name, refused := g.checkToken(ctx, credential, sum)
	return Caller{name, all.byAccount[name]}, refused
}

func bearer(header http.Header) (credential, problem string) {
	values := header["Authorization"]
	if len(values) == 0 {
		return "", "the request has no credentials"
	}
	scheme, credential, _ := strings.Cut(values[0], " ")
	switch credential = strings.TrimSpace(credential); {
	case len(values) > 1:
		return "", "the request has more than one Authorization header"
	case !strings.EqualFold(scheme, "Bearer"):
		return "", "the Authorization header does not begin with Bearer"
	case credential == "":
		return "", "the credentials are empty"
	case len(credential) > maxCredentialBytes:
		return "", "the credentials are longer than 8 KiB"
	case !isVisibleASCII(credential):
		return "", "the credentials have a space or a character that is not ASCII"
	}
	return credential, ""
}

func isVisibleASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

func (g *Guard) unauthorized(problem string) *Refusal {
	wanted := "the header Authorization: Bearer with an API key"
	if g.Cluster != nil {
		wanted += ", or with a ServiceAccount token for the audience " + g.audience
	}
	return &Refusal{http.StatusUnauthorized, problem, wanted}
}
