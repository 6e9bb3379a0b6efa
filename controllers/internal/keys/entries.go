package keys

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/trust"
)

// Suffixes of a Producer's entries in the Secret. A Producer's name has no dot.
const (
	trustEntry    = children.TrustEntry
	producerEntry = "." + string(trust.Producer)
	workerEntry   = "." + string(trust.Worker)
	callersEntry  = children.CallersEntry
	lanesEntry    = children.LanesEntry
	periodicEntry = children.PeriodicEntry
	nextEntry     = ".next"
	rotationEntry = ".rotation"
)

const (
	// regularStep is the time between two steps of the rotation.
	regularStep = 30 * 24 * time.Hour
	// requestedStep is that time after a request. Kubelets take up to two minutes to pass a step on.
	requestedStep = 10 * time.Minute
)

// Rotation is the progress of a Producer's keys. It is stored as JSON.
type Rotation struct {
	// LastStep is when the current certificates were made.
	LastStep time.Time `json:"lastStep"`
	// Pending is the number of requested steps that are still to be made.
	Pending int `json:"pending,omitempty"`
	// Request is a hash of the last value of v1alpha1.AnnotationRotate.
	Request string `json:"request,omitempty"`
}

// NextStep is when the next step is due.
func (r Rotation) NextStep() time.Time {
	if r.Pending > 0 {
		return r.LastStep.Add(requestedStep)
	}
	return r.LastStep.Add(regularStep)
}

// entries are all that the Secret has of one Producer.
type entries struct {
	ring                     trust.Ring
	rotation                 Rotation
	callers, lanes, periodic []byte
}

func entriesOf(secret *corev1.Secret, producer string) entries {
	data := secret.Data
	e := entries{callers: data[producer+callersEntry], lanes: data[producer+lanesEntry], periodic: data[producer+periodicEntry], ring: trust.Ring{
		Trust: data[producer+trustEntry], Producer: data[producer+producerEntry], Worker: data[producer+workerEntry], Next: data[producer+nextEntry],
	}}
	_ = json.Unmarshal(data[producer+rotationEntry], &e.rotation) // advance repairs it
	return e
}

// fileBytes is the size of all but the keys.
func (e entries) fileBytes() int { return len(e.callers) + len(e.lanes) + len(e.periodic) }

func (e entries) data(producer string) (map[string][]byte, error) {
	rotation, err := json.Marshal(e.rotation)
	return map[string][]byte{
		producer + trustEntry: e.ring.Trust, producer + producerEntry: e.ring.Producer, producer + workerEntry: e.ring.Worker,
		producer + nextEntry: e.ring.Next, producer + rotationEntry: rotation, producer + callersEntry: e.callers, producer + lanesEntry: e.lanes,
		producer + periodicEntry: e.periodic,
	}, err
}

// advance returns the entries that the Producer should have now, and the reason of the Event if they have new keys. It makes at most
// one step, however many are overdue, because pods that are two steps apart refuse each other.
func (e entries) advance(p *v1alpha1.Producer, now time.Time) (next entries, event string, err error) {
	owner, now := p.Namespace+"/"+p.Name, now.UTC().Truncate(time.Second)
	if value := p.Annotations[v1alpha1.AnnotationRotate]; value != "" {
		if request := fmt.Sprintf("%.8x", sha256.Sum256([]byte(value))); request != e.rotation.Request {
			e.rotation.Request, e.rotation.Pending = request, trust.Generations
		}
	}
	switch {
	case e.ring.Check() != nil:
		e.ring, err = trust.NewRing(owner, now)
		e.rotation.LastStep, e.rotation.Pending = now, 0
		return e, v1alpha1.EventKeysCreated, err
	case e.rotation.LastStep.IsZero(): // the last step may have been a moment ago, and more may have been requested
		e.rotation.LastStep, e.rotation.Pending = now, trust.Generations
	case !now.Before(e.rotation.NextStep()):
		e.ring, err = e.ring.Step(owner, now)
		e.rotation.LastStep, e.rotation.Pending = now, max(e.rotation.Pending-1, 0)
		return e, v1alpha1.EventKeysRotated, err
	case e.rotation.LastStep.After(now.Add(requestedStep)): // written with a wrong clock, which must not delay the rotation
		e.rotation.LastStep = now
	}
	return e, "", nil
}

// defaultRole allows all routes but the admin routes. Only the producer knows it, and users cannot write it.
const defaultRole = "Change"

// callersOf returns the entry with a Producer's callers.
func callersOf(p *v1alpha1.Producer) ([]byte, error) {
	callers := []v1alpha1.Caller{{OwnNamespace: true, Roles: []v1alpha1.CallerRole{defaultRole}}}
	if auth := p.Spec.Intake.Auth; auth != nil {
		callers = append(append([]v1alpha1.Caller{}, auth.Callers...), relayCallers(p)...)
	}
	return json.Marshal(callers)
}

// hasRoom reports whether the Secret has room for a Producer's keys, and for so many more bytes of its other files.
func hasRoom(secret *corev1.Secret, producer string, more int) bool {
	names := producersIn(secret)
	names[producer] = true
	total := len(names)*keysBytes + more
	for name := range names {
		total += len(secret.Data[name+callersEntry]) + len(secret.Data[name+lanesEntry]) + len(secret.Data[name+periodicEntry])
	}
	return more <= 0 || total <= corev1.MaxSecretSize
}

// relayCallers lets the ServiceAccounts of a Producer's relays submit jobs.
func relayCallers(p *v1alpha1.Producer) (callers []v1alpha1.Caller) {
	var accounts []string
	for i := range p.Spec.SourceList() {
		accounts = append(accounts, children.RelayAccountOf(p.Name, &p.Spec.SourceList()[i]))
	}
	slices.Sort(accounts)
	for _, name := range slices.Compact(accounts) {
		callers = append(callers, v1alpha1.Caller{ServiceAccount: &v1alpha1.ServiceAccountRef{Name: name}, Roles: []v1alpha1.CallerRole{v1alpha1.CallerSubmit}})
	}
	return callers
}

// producerOf returns the name of the Producer that an entry belongs to.
func producerOf(entry string) string {
	name, _, _ := strings.Cut(entry, ".")
	return name
}

// producersIn returns the names of the Producers that have entries.
func producersIn(secret *corev1.Secret) map[string]bool {
	names := map[string]bool{}
	for entry := range secret.Data {
		names[producerOf(entry)] = true
	}
	return names
}
