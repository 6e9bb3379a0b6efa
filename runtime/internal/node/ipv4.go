package node

import (
	"net/netip"

	"github.com/workpull/operator/internal/podenv"
)

// IPv4 returns the IPv4 addresses of a list, as GoAkt writes them. Producers and
// workers can use no others (docs/decisions/016-limits-of-goakt.md).
func IPv4(addresses ...string) []string {
	var found []string
	for _, text := range addresses {
		if ip, err := netip.ParseAddr(text); err == nil && ip.Unmap().Is4() {
			found = append(found, ip.Unmap().String())
		}
	}
	return found
}

// chooseIP sets PodIP to the pod's IPv4 address. In a dual-stack cluster, that may be its second one.
func (s *Settings) chooseIP() error {
	if found := IPv4(append([]string{s.PodIP}, s.PodIPs...)...); len(found) > 0 {
		s.PodIP = found[0]
		return nil
	}
	cause := "the pod has no IPv4 address, and Workpull does not support IPv6. Use an IPv4 or dual-stack cluster."
	if len(s.PodIPs) == 0 {
		cause = "Workpull does not support IPv6. Use an IPv4 address. In a dual-stack cluster, upgrade the operator and then replace this pod, which gets " + podenv.PodIPs + "."
	}
	return &SettingError{Setting: podenv.PodIP, Cause: cause + " The address is " + s.PodIP}
}
