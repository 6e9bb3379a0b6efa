package auth

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/runtime/internal/podnotes"
)

const (
	byDefault           = `[{"ownNamespace": true, "roles": ["Change"]}]`
	neighbor, stranger  = "192.0.2.1", "192.0.2.2"
	served              = "served"
	notAPod, cannotTell = "403 the client's address is not that of a pod of the namespace shop", "503 the producer does not know this client, and cannot read the pods of its namespace"
)

func at(address string) []netip.Addr { return []netip.Addr{netip.MustParseAddr(address)} }

// guardWith returns a guard whose namespace has one pod.
func guardWith(t *testing.T, callers string) *Guard {
	folder := t.TempDir()
	testkeys.Replace(t, folder, "partner", []byte(firstKey))
	g, err := New(Options{
		Namespace: "shop", Producer: "jobs", APIKeysDir: folder, CallersFile: testkeys.Replace(t, folder, "callers", []byte(callers)),
		Neighbors: NewNeighbors(clock.RealClock{}), Logger: slog.New(slog.DiscardHandler), Clock: clock.RealClock{},
	})
	require.NoError(t, err)
	g.Neighbors.See("web", append(at(neighbor), at("2001:db8::1")...), false)
	g.Neighbors.Listed()
	return g
}

func (g *Guard) answer(from string, role Role, header ...string) string {
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	r.RemoteAddr = netip.AddrPortFrom(netip.MustParseAddr(from), 40000).String()
	if len(header) > 0 {
		r.Header.Set(header[0], header[1])
	}
	if refused := g.Admit(r, role); refused != nil {
		return fmt.Sprint(refused.Status, " ", refused.Problem)
	}
	return served
}

func TestWhoIsAdmitted(t *testing.T) {
	const (
		mixed  = `[{"ownNamespace": true, "roles": ["Submit"]}, {"apiKey": "partner", "roles": ["Submit", "Read"]}]`
		anyone = `[{"anyone": true, "roles": ["Submit"]}]`
		proxy  = "403 the request comes through a proxy"
	)
	key, wrongKey := []string{"Authorization", "Bearer " + firstKey}, []string{"Authorization", "Bearer " + secondKey}
	for name, c := range map[string]struct {
		callers, from string
		role          Role
		header        []string
		want          string
	}{
		"a pod submits":                  {byDefault, neighbor, Submit, nil, served},
		"a pod cancels":                  {byDefault, neighbor, Change, nil, served},
		"a pod's IPv6 address":           {byDefault, "2001:db8::1", Read, nil, served},
		"a mapped address":               {byDefault, "::ffff:" + neighbor, Read, nil, served},
		"a pod with unused credentials":  {byDefault, neighbor, Read, wrongKey, served},
		"a pod at an admin route":        {byDefault, neighbor, Operate, nil, "403 a client without credentials does not have the role Operate"},
		"a stranger":                     {byDefault, stranger, Read, nil, notAPod},
		"a stranger with credentials":    {byDefault, stranger, AnyRole, key, notAPod},
		"loopback":                       {byDefault, "127.0.0.6", Submit, nil, "403 the request comes from loopback, as through port forwarding or a service mesh"},
		"an Ingress in the namespace":    {byDefault, neighbor, Submit, []string{"X-Forwarded-For", stranger}, proxy},
		"a standard proxy":               {byDefault, neighbor, Submit, []string{"Forwarded", "for=" + stranger}, proxy},
		"a forged header":                {byDefault, stranger, Submit, []string{"X-Real-IP", neighbor}, proxy},
		"no callers":                     {`[]`, neighbor, Submit, nil, "401 the request has no credentials"},
		"a pod without the role":         {mixed, neighbor, Read, nil, "403 a client without credentials does not have the role Read"},
		"a key beside the namespace":     {mixed, stranger, Read, key, served},
		"a wrong key from another place": {mixed, stranger, Submit, wrongKey, unknownKey},
		"a key without the role":         {mixed, neighbor, Change, key, "403 API key partner does not have the role Operate"},
		"anyone":                         {anyone, "127.0.0.1", Submit, nil, served},
		"anyone without the role":        {anyone, stranger, Read, nil, "403 a client without credentials does not have the role Read"},
	} {
		synctest.Test(t, func(t *testing.T) {
			require.Equal(t, c.want, guardWith(t, c.callers).answer(c.from, c.role, c.header...), name)
		})
	}
}

func TestANewPodWaitsForItsKubelet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := guardWith(t, byDefault)
		time.AfterFunc(time.Second, func() { g.Neighbors.See("new", at(stranger), false) })
		require.Equal(t, served, g.answer(stranger, Submit))

		g.Neighbors.See("new", nil, false)
		time.AfterFunc(startPatience-time.Second, func() { g.Neighbors.See("new", at(stranger), false) })
		require.Equal(t, served, g.answer(stranger, Submit), "a pod without an address may be the client")

		g.Neighbors.Forget("new")
		begun := time.Now()
		require.Equal(t, notAPod, g.answer(stranger, Submit))
		require.Equal(t, reportPatience, time.Since(begun))
	})
}

func TestAnAddressStaysWhileOnePodHasIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := guardWith(t, byDefault)
		g.Neighbors.See("next", at(neighbor), false)
		g.Neighbors.Forget("web")
		require.Equal(t, served, g.answer(neighbor, Submit))
		g.Neighbors.Forget("next")
		require.Equal(t, notAPod, g.answer(neighbor, Submit))
	})
}

func TestKnownPodsOutlastAnOutageOfTheAPIServerAndARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, notes := guardWith(t, byDefault), podnotes.Open(t.TempDir(), "uid", slog.New(slog.DiscardHandler))
		ctx, stop := context.WithCancel(t.Context())
		go g.Neighbors.Keep(ctx, notes)
		synctest.Wait()
		g.Neighbors.See("later", at("192.0.2.3"), false)
		g.Neighbors.Lost()
		require.Equal(t, served, g.answer(neighbor, Submit))
		require.Equal(t, cannotTell, g.answer(stranger, Submit))
		stop()

		g.Neighbors = NewNeighbors(clock.RealClock{})
		g.Neighbors.Restore(notes)
		g.Neighbors.Begin()
		require.Equal(t, served, g.answer(neighbor, Submit))
		require.Equal(t, served, g.answer("192.0.2.3", Submit))
		require.Equal(t, cannotTell, g.answer(stranger, Submit))

		g.Neighbors.See("later", at("192.0.2.3"), false)
		g.Neighbors.Listed()
		require.Equal(t, notAPod, g.answer(neighbor, Submit), "it was deleted meanwhile")
		require.Equal(t, served, g.answer("192.0.2.3", Submit))
	})
}

func TestAddressesGoStaleWithoutAWatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, notes := guardWith(t, byDefault), podnotes.Open(t.TempDir(), "uid", slog.New(slog.DiscardHandler))
		keep := func() context.CancelFunc {
			ctx, stop := context.WithCancel(t.Context())
			go g.Neighbors.Keep(ctx, notes)
			return stop
		}
		stop := keep()
		restart := func() {
			stop()
			synctest.Wait()
			g.Neighbors = NewNeighbors(clock.RealClock{})
			g.Neighbors.Restore(notes)
			stop = keep()
			g.Neighbors.Begin()
			g.Neighbors.Lost()
		}
		podsUnknown := func() bool { _, unknown := g.Trouble(); return unknown }
		defer func() { stop() }()

		time.Sleep(24 * time.Hour)
		restart()
		require.False(t, podsUnknown())
		for range 4 {
			time.Sleep(time.Minute)
			restart()
			require.Equal(t, served, g.answer(neighbor, Submit))
			require.True(t, podsUnknown())
		}
		time.Sleep(time.Minute)
		restart()
		require.Equal(t, cannotTell, g.answer(neighbor, Submit), "a restart does not renew an address")

		g.Neighbors.See("web", at(neighbor), false)
		g.Neighbors.Listed()
		time.Sleep(time.Hour)
		require.False(t, podsUnknown())
		for range 5 {
			g.Neighbors.Lost()
			require.Equal(t, served, g.answer(neighbor, Submit), "each outage gets the whole time")
			time.Sleep(time.Minute)
		}
		require.Equal(t, cannotTell, g.answer(neighbor, Submit))
	})
}

func TestAProxysAddressAdmitsNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := guardWith(t, byDefault)
		g.Neighbors.See("waypoint", at(neighbor), true)
		require.Contains(t, g.answer(neighbor, Submit), "403 the request comes from a pod that may pass on", "the client's deletion may be late")
		time.AfterFunc(time.Second, func() { g.Neighbors.Forget("waypoint") })
		require.Equal(t, served, g.answer(neighbor, Submit), "and so may the proxy's")
	})
}

func TestOnlyLastingRefusalsAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := guardWith(t, byDefault)
		after := func(pause time.Duration, clients ...string) string {
			time.Sleep(pause)
			for _, from := range clients {
				g.answer(from, Submit)
			}
			lasting, _ := g.Trouble()
			return lasting
		}
		require.Empty(t, after(0, stranger, stranger))
		require.Empty(t, after(time.Minute, neighbor))
		require.Empty(t, after(time.Hour, stranger), "the earlier ones have ended")
		require.Regexp(t, "one at 192.0.2.2: the client's address .* use a token", after(time.Minute, stranger, "127.0.0.6"))
		require.Regexp(t, "one at 127.0.0.6: .* kubectl workpull restart", after(time.Minute, "127.0.0.6", stranger), "a stranger does not hide a sidecar")
		require.Empty(t, after(5*time.Minute, neighbor))
	})
}
