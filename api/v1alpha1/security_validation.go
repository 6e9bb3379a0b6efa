package v1alpha1

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// Bounds of the schema.
const (
	mostPeers      = 64
	mostExceptions = 32
)

// validate also checks what the schema does not: the selectors, and that exceptions are inside their network.
func (s *Security) validate(path *field.Path) field.ErrorList {
	if known := []Transport{TransportPlain, TransportMutualTLS}; s.Transport != "" && !slices.Contains(known, s.Transport) {
		return field.ErrorList{field.NotSupported(path.Child("transport"), s.Transport, known)}
	}
	if s.NetworkPolicy == nil {
		return nil
	}
	path = path.Child("networkPolicy")
	return append(validatePeers(path.Child("intakeFrom"), s.NetworkPolicy.IntakeFrom),
		validatePeers(path.Child("metricsFrom"), s.NetworkPolicy.MetricsFrom)...)
}

// validatePeers returns only the first error, so that it fits into a condition's message.
func validatePeers(path *field.Path, peers []NetworkPeer) field.ErrorList {
	if peers != nil && len(peers) == 0 {
		return field.ErrorList{field.Required(path, "must not be empty, which in a NetworkPolicy admits all clients; "+
			"omit it to admit this namespace, or list clients, such as [{podSelector: {matchLabels: {app: shop}}}]")}
	}
	if len(peers) > mostPeers {
		return field.ErrorList{field.TooMany(path, len(peers), mostPeers)}
	}
	for i, peer := range peers {
		if errs := peer.validate(path.Index(i)); len(errs) > 0 {
			return errs[:1]
		}
	}
	return nil
}

func (p NetworkPeer) validate(path *field.Path) field.ErrorList {
	if selects := p.PodSelector != nil || p.NamespaceSelector != nil; selects == (p.IPBlock != nil) {
		return field.ErrorList{field.Invalid(path, field.OmitValueType{},
			"must have either ipBlock, or one or both of podSelector and namespaceSelector, such as {podSelector: {matchLabels: {app: shop}}}")}
	}
	if p.IPBlock != nil {
		return p.IPBlock.validate(path.Child("ipBlock"))
	}
	return append(validateSelector(path.Child("podSelector"), p.PodSelector), validateSelector(path.Child("namespaceSelector"), p.NamespaceSelector)...)
}

// validateSelector sorts the errors, so that the same spec always gives the same message.
func validateSelector(path *field.Path, selector *metav1.LabelSelector) field.ErrorList {
	if selector != nil && selector.MatchLabels != nil && len(selector.MatchLabels) == 0 { // the API server drops a label whose value is null
		return field.ErrorList{field.Required(path.Child("matchLabels"), "must have a label with a value, such as {app: shop}; to select all, write the selector as {}")}
	}
	errs := metavalidation.ValidateLabelSelector(selector, metavalidation.LabelSelectorValidationOptions{}, path)
	for _, err := range errs {
		if strings.HasSuffix(err.Field, ".operator") {
			err.Detail = "must be In, NotIn, Exists or DoesNotExist"
		}
	}
	slices.SortFunc(errs, func(a, b *field.Error) int { return strings.Compare(a.Error(), b.Error()) })
	return errs
}

func (b *IPBlock) validate(path *field.Path) field.ErrorList {
	whole, errs := parseNetwork(path.Child("cidr"), b.CIDR)
	if errs != nil {
		return errs
	}
	path = path.Child("except")
	if len(b.Except) > mostExceptions {
		return field.ErrorList{field.TooMany(path, len(b.Except), mostExceptions)}
	}
	for i, text := range b.Except {
		part, errs := parseNetwork(path.Index(i), text)
		if errs != nil {
			return errs
		}
		if !whole.Contains(part.Addr()) || part.Bits() <= whole.Bits() {
			return field.ErrorList{field.Invalid(path.Index(i), text, "must be a smaller network inside "+b.CIDR)}
		}
	}
	return nil
}

func parseNetwork(path *field.Path, text string) (netip.Prefix, field.ErrorList) {
	network, err := netip.ParsePrefix(text)
	if err != nil || network.Masked().String() != text || network.Addr().Is4In6() {
		return network, field.ErrorList{field.Invalid(path, text,
			"must be a network in canonical form without host bits, such as 10.0.0.0/8, or 10.1.2.3/32 for one address")}
	}
	return network, nil
}

// networkWarnings finds the values with which the NetworkPolicies probably admit more or fewer clients than were meant.
func (s *ProducerSpec) networkWarnings() (warnings []string) {
	policy := s.Security.NetworkPolicy
	if policy == nil {
		return nil
	}
	for i, peer := range policy.IntakeFrom {
		// A forgotten or misplaced label can leave this selector too, and the schema cannot tell it from an intended one.
		if n := peer.NamespaceSelector; n != nil && len(n.MatchLabels)+len(n.MatchExpressions) == 0 {
			warnings = append(warnings, fmt.Sprintf("spec.security.networkPolicy.intakeFrom[%d].namespaceSelector is empty, which opens the intake "+
				"to all namespaces: add matchLabels, or confirm it with matchExpressions: [{key: %s, operator: Exists}]", i, corev1.LabelMetadataName))
			break
		}
	}
	kind := s.Intake.Service.Type
	external := kind == corev1.ServiceTypeNodePort || kind == corev1.ServiceTypeLoadBalancer
	if external && !slices.ContainsFunc(policy.IntakeFrom, func(p NetworkPeer) bool { return p.IPBlock != nil }) {
		warnings = append(warnings, fmt.Sprintf("spec.intake.service.type is %s, and spec.security.networkPolicy.intakeFrom names no client "+
			"outside the cluster: add one, such as {ipBlock: {cidr: 192.0.2.0/24}}", kind))
	}
	if s.Template != nil && s.Template.Spec.HostNetwork {
		warnings = append(warnings, "spec.template.spec.hostNetwork is true, so most network plug-ins leave the producer open in spite of "+
			"spec.security.networkPolicy, and close its workers to it: remove one of the fields")
	}
	return warnings
}
