package postgres

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/workpull/operator/internal/pgurl"
)

// address is where a flow lies.
type address struct {
	// public is the URL without its password, which is all that leaves the
	// process; whole is the URL with it.
	public, whole string
	flow          string
	bad           error // why it cannot be used
}

// maxFlow is the longest name of a flow, in bytes.
const maxFlow = 255

// passwords are the URLs of this process that have a password, by the URL
// without it. They are global because a queue that is made of bytes has nothing
// else to find its password by. There are as many as there are databases.
var passwords sync.Map

func newAddress(text, flow string) address {
	a := address{flow: flow}
	refuse := func(reason string) address {
		a.bad = fmt.Errorf("%w: %s", ErrAddress, reason)
		return a
	}
	switch {
	case flow == "":
		return refuse("the flow has no name")
	case len(flow) > maxFlow:
		return refuse(fmt.Sprintf("the flow name has %d bytes, wanted at most %d", len(flow), maxFlow))
	case !utf8.ValidString(flow) || strings.ContainsRune(flow, 0):
		return refuse("the flow name is not valid UTF-8 or contains a NUL byte")
	}
	var reason string
	if a.whole, a.public, reason = pgurl.Find(text); reason != "" {
		return refuse(reason)
	}
	return a
}

// CheckURL returns ErrAddress, with the reason, for a URL that New would refuse, that has an
// unsupported parameter, or that names files which cannot be read. It connects to nothing. The error shows no password.
func CheckURL(text string) error {
	_, err := configure(text)
	return err
}

// remember keeps the password for queues that come back without it.
func (a address) remember() {
	if a.bad == nil && a.whole != a.public {
		passwords.Store(a.public, a.whole)
	}
}

// url is what to connect to.
func (a address) url() string {
	if whole, ok := passwords.Load(a.public); ok && a.whole == "" {
		return whole.(string)
	}
	if a.whole == "" {
		return a.public
	}
	return a.whole
}

// magic begins the serialized form; travelling as JSON follows.
const magic = "workpull postgres queue 1\n"

type travelling struct {
	URL        string `json:"url"`
	Flow       string `json:"flow"`
	LoadBudget int64  `json:"loadBudget"`
}

// MarshalBinary returns the URL without its password, the flow and the options,
// and nothing of what is stored.
func (q *Queue) MarshalBinary() ([]byte, error) {
	if q.address.bad != nil {
		return nil, q.address.bad
	}
	data, err := json.Marshal(travelling{q.address.public, q.address.flow, q.budget})
	if err != nil {
		return nil, fmt.Errorf("encode the address of flow %q: %w", q.address.flow, err)
	}
	return append([]byte(magic), data...), nil
}

// UnmarshalBinary makes q a writer of the flow that the bytes name, and opens
// nothing. The error is ErrNotPostgres for any other bytes, and ErrAddress for
// an address that cannot be used; q stays what it was. So it does after it was
// used.
func (q *Queue) UnmarshalBinary(data []byte) error {
	body, ok := bytes.CutPrefix(data, []byte(magic))
	if !ok {
		return fmt.Errorf("read %d bytes: %w", len(data), ErrNotPostgres)
	}
	var t travelling
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err := d.Decode(&t); err != nil || int(d.InputOffset()) != len(body) || t.LoadBudget < 0 {
		return fmt.Errorf("read %d bytes: %w", len(data), ErrNotPostgres)
	}
	a := newAddress(t.URL, t.Flow)
	if a.bad != nil {
		return a.bad
	}
	a.whole = ""
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.pool != nil || q.closed {
		return fmt.Errorf("cannot unmarshal into a queue that is in use: %w", ErrAddress)
	}
	q.address, q.budget = a, t.LoadBudget
	return nil
}
