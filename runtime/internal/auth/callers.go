package auth

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/reread"
)

// Role is a set of routes.
type Role string

// Roles. Operate includes the others. AnyRole is for a route that serves each listed caller.
//
// Change is for the routes that change one job, and includes Submit and Read. Users cannot write it: the operator gives it
// to the namespace of a Producer that lists no callers.
const (
	Submit  Role = "Submit"
	Read    Role = "Read"
	Change  Role = "Change"
	Operate Role = "Operate"
	AnyRole Role = "Submit, Read or Operate"
)

const (
	minKeyBytes   = 32
	byteOrderMark = "\ufeff"
)

// Caller is an authenticated client.
type Caller struct {
	// Name is like "ServiceAccount shop/web" or "API key partner".
	Name  string
	Roles []Role
}

// Require returns nil if the caller has a role.
func (c Caller) Require(role Role) *Refusal {
	if allows(c.Roles, role) {
		return nil
	}
	return c.lacks(role)
}

func allows(roles []Role, role Role) bool {
	return slices.ContainsFunc(roles, func(has Role) bool {
		return has == role || has == Operate || role == AnyRole || has == Change && role != Operate
	})
}

func (c Caller) lacks(role Role) *Refusal {
	if role == Change {
		role = Operate
	}
	problem := fmt.Sprintf("%s does not have the role %s", c.Name, role)
	if len(c.Roles) == 0 {
		problem += ", because it is not among the callers"
	}
	return &Refusal{http.StatusForbidden, problem,
		"a caller with that role in spec.intake.auth.callers; a change there takes seconds, or at most two minutes"}
}

type digest = [sha256.Size]byte

// callers are those that the files admit. One that is listed twice has the roles of both entries.
type callers struct {
	byAccount map[string][]Role // by Caller.Name
	byKey     map[digest]Caller
	// These need no credentials.
	ownNamespace, anyone []Role
}

// entry is an item of the callers' file.
type entry struct {
	ServiceAccount *struct{ Namespace, Name string }
	APIKey         string
	OwnNamespace   bool
	Anyone         bool
	Roles          []Role
}

func accountName(namespace, name string) string { return "ServiceAccount " + namespace + "/" + name }

// loadCallers skips an entry that it does not understand, which may be from a later operator. An error would keep removed callers.
func (o Options) loadCallers(read reread.ReadFile) (*callers, error) {
	text, err := read(o.CallersFile)
	if err != nil {
		return nil, err
	}
	var entries []entry
	if json.Unmarshal(bytes.TrimPrefix(text, []byte(byteOrderMark)), &entries) != nil { // the error could quote a key that is in the wrong file
		return nil, fmt.Errorf(`%s must be a JSON list in UTF-8, such as [{"apiKey": "partner", "roles": ["Submit"]}]`, o.CallersFile)
	}
	all := &callers{byAccount: map[string][]Role{}, byKey: map[digest]Caller{}}
	for i, e := range entries {
		roles := slices.DeleteFunc(slices.Clone(e.Roles), func(r Role) bool { return r != Submit && r != Read && r != Change && r != Operate })
		if len(roles) < max(len(e.Roles), 1) {
			o.Logger.Warn("a caller has an unknown role or none; wanted "+string(AnyRole), "index", i)
		}
		switch account := e.ServiceAccount; {
		case e.Anyone && account == nil && e.APIKey == "" && !e.OwnNamespace:
			all.anyone = append(all.anyone, roles...)
		case e.OwnNamespace && account == nil && e.APIKey == "":
			all.ownNamespace = append(all.ownNamespace, roles...)
		case account != nil && e.APIKey == "":
			name := accountName(cmp.Or(account.Namespace, o.Namespace), account.Name)
			all.byAccount[name] = append(all.byAccount[name], roles...)
		case account == nil && filepath.IsLocal(e.APIKey) && o.APIKeysDir != "":
			keys, err := o.loadKeys(read, i, e.APIKey)
			if err != nil {
				return nil, err
			}
			for key := range keys {
				all.byKey[key] = Caller{"API key " + e.APIKey, append(all.byKey[key].Roles, roles...)}
			}
		default:
			o.Logger.Warn("ignored a caller; wanted one of ownNamespace, anyone, serviceAccount, or apiKey with a folder of API keys", "index", i)
		}
	}
	if len(all.ownNamespace) > 0 && o.Neighbors != nil {
		o.Neighbors.need()
	}
	o.Logger.Info("loaded the intake's callers", "serviceAccounts", len(all.byAccount), "apiKeys", len(all.byKey),
		"ownNamespace", len(all.ownNamespace) > 0, "anyone", len(all.anyone) > 0)
	return all, nil
}

// loadKeys returns the keys of one caller. A missing file has none, because that is how a key is revoked.
func (o Options) loadKeys(read reread.ReadFile, index int, name string) (map[digest]bool, error) {
	text, err := read(filepath.Join(o.APIKeysDir, name))
	if errors.Is(err, fs.ErrNotExist) {
		if len(name) >= minKeyBytes {
			name = "(hidden, because it may be the key itself)"
		}
		o.Logger.Warn("the Secret with the API keys has no entry for a caller", "index", index, "entry", name)
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	keys, invalid := map[digest]bool{}, 0
	for line := range strings.FieldsFuncSeq(string(text), func(r rune) bool { return r == '\n' || r == '\r' }) {
		switch key := strings.TrimSpace(strings.TrimPrefix(line, byteOrderMark)); {
		case key == "" || key[0] == '#':
		case len(key) < minKeyBytes || len(key) > maxCredentialBytes || !isVisibleASCII(key):
			invalid++
		default:
			keys[sha256.Sum256([]byte(key))] = true
		}
	}
	if invalid > 0 || len(keys) == 0 {
		o.Logger.Warn("ignored an empty or invalid API key; wanted lines of 32 to 8192 ASCII characters without spaces, and not in UTF-16",
			"entry", name, "validLines", len(keys), "invalidLines", invalid)
	}
	return keys, nil
}
