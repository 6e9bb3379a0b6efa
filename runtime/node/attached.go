//go:build workpull_attached

package node

import "github.com/workpull/operator/runtime/podenv"

// peersOf refuses members outside Kubernetes too, so that local mode shows the mistake.
func peersOf(*Settings, bool) (Peers, error) {
	return nil, WithoutFlag(&SettingError{
		Setting: podenv.Membership,
		Cause:   "this program was built with the tag workpull_attached. Build it without the tag, or set spec.worker.membership to Attached.",
	})
}
