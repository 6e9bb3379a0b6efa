package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Security restricts access to the pods of a Producer and of its pools.
type Security struct {
	// How the producer, its workers and the operator connect to each other. With MutualTLS, they encrypt their traffic
	// and refuse all other clients, and the operator creates and rotates the keys. The intake is not affected. A change
	// pauses dispatch and replaces all pods, so it is allowed only with a queue on a volume or in PostgreSQL. Defaults
	// to MutualTLS.
	// +optional
	// +kubebuilder:validation:Enum=Plain;MutualTLS
	Transport Transport `json:"transport,omitempty"`

	// If set, the operator creates NetworkPolicies that restrict connections to the pods of the Producer and of its
	// pools. With `networkPolicy: {}`, only pods of this namespace can reach the intake and the metrics. The cluster's
	// network plug-in must enforce NetworkPolicies. A change replaces no pod.
	// +optional
	NetworkPolicy *NetworkPolicy `json:"networkPolicy,omitempty"`
}

// Transport is the kind of connection between a Producer's pods.
type Transport string

// Transports.
const (
	TransportPlain     Transport = "Plain"
	TransportMutualTLS Transport = "MutualTLS"
)

// AnnotationRotate on a Producer asks the operator to replace all its TLS keys. Each new value is one request.
const AnnotationRotate = "workpull.dev/rotate"

// NetworkPolicy is atomic, because server-side apply turns other objects into null when it removes their last field.
// Applying `networkPolicy: {}` would then open the pods.

// NetworkPolicy names the clients that may connect, besides the Producer's own pods and the operator.
//
// +structType=atomic
type NetworkPolicy struct {
	// Clients that may connect to the intake. If unset, these are all pods of this namespace. An empty list is refused.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="self.size() > 0",message="intakeFrom must not be empty, which in a NetworkPolicy admits all clients; omit it to admit this namespace, or list clients, such as [{podSelector: {matchLabels: {app: shop}}}]"
	IntakeFrom []NetworkPeer `json:"intakeFrom,omitzero"`

	// Clients that may read the metrics and health of producers and workers, such as Prometheus. If unset, these are
	// all pods of this namespace. An empty list is refused.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:XValidation:rule="self.size() > 0",message="metricsFrom must not be empty, which in a NetworkPolicy admits all clients; omit it to admit this namespace, or list clients, such as [{podSelector: {matchLabels: {app: prometheus}}}]"
	MetricsFrom []NetworkPeer `json:"metricsFrom,omitzero"`
}

// NetworkPeer has the fields of Kubernetes' NetworkPolicyPeer, with the bounds that validation rules need.
//
// +kubebuilder:validation:XValidation:rule="has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))",message="a client must have either ipBlock, or one or both of podSelector and namespaceSelector, such as {podSelector: {matchLabels: {app: shop}}}"
type NetworkPeer struct {
	// Selects pods by their labels. Without namespaceSelector, it selects in the Producer's namespace.
	// +optional
	// +kubebuilder:validation:XValidation:rule="!has(self.matchLabels) || self.matchLabels.size() > 0",message="matchLabels must have a label with a value, such as {app: shop}; to select all pods, write podSelector: {}"
	PodSelector *metav1.LabelSelector `json:"podSelector,omitempty"`

	// Selects namespaces by their labels, such as kubernetes.io/metadata.name. `{}` selects all namespaces.
	// +optional
	// +kubebuilder:validation:XValidation:rule="!has(self.matchLabels) || self.matchLabels.size() > 0",message="matchLabels must have a label with a value, such as {kubernetes.io/metadata.name: shop}; to select all namespaces, write namespaceSelector: {}"
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`

	// Selects clients outside the cluster by their addresses.
	// +optional
	IPBlock *IPBlock `json:"ipBlock,omitempty"`
}

// IPBlock is a network, without some of its parts.
type IPBlock struct {
	// The network, such as 10.0.0.0/8.
	// +required
	// +kubebuilder:validation:MaxLength=49
	// +kubebuilder:validation:XValidation:rule="isCIDR(self) && string(cidr(self).masked()) == self",message="cidr must be a network in canonical form without host bits, such as 10.0.0.0/8, or 10.1.2.3/32 for one address"
	CIDR string `json:"cidr"`

	// Smaller networks inside cidr that are not selected.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=49
	// +kubebuilder:validation:items:XValidation:rule="isCIDR(self) && string(cidr(self).masked()) == self",message="each of except must be a network in canonical form without host bits, such as 10.0.0.0/8, or 10.1.2.3/32 for one address"
	Except []string `json:"except,omitempty"`
}
