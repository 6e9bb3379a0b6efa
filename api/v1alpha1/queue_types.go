package v1alpha1

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Queue is a union: exactly one member is set.
//
// +kubebuilder:validation:XValidation:rule="(has(self.memory) ? 1 : 0) + (has(self.embedded) ? 1 : 0) + (has(self.postgres) ? 1 : 0) == 1",message="set exactly one kind of queue, for example queue: {memory: {}}; the kinds are memory, embedded and postgres"
// +kubebuilder:validation:XValidation:rule="has(self.memory) == has(oldSelf.memory) && has(self.embedded) == has(oldSelf.embedded) && has(self.postgres) == has(oldSelf.postgres)",message="the kind of queue is immutable; delete the Producer and create it with the other queue"
type Queue struct {
	// Keeps jobs only in the producer's memory, so a restart of the producer loses all unfinished jobs. It has no
	// fields: write `memory: {}`.
	// +optional
	Memory *MemoryQueue `json:"memory,omitempty"`

	// Keeps jobs in a database inside the producer's process, on a dedicated volume. Set either volumeClaimTemplate or
	// `ephemeral: true`. You cannot switch later.
	// +optional
	Embedded *EmbeddedQueue `json:"embedded,omitempty"`

	// Keeps jobs in a PostgreSQL database. Only this kind of queue supports standbys.
	// +optional
	Postgres *PostgresQueue `json:"postgres,omitempty"`
}

// MemoryQueue has no settings.
type MemoryQueue struct{}

// EmbeddedQueue selects the volume of the producer's database: a persistent volume, or an emptyDir.
//
// +kubebuilder:validation:XValidation:rule="has(self.volumeClaimTemplate) != (has(self.ephemeral) && self.ephemeral)",message="set either volumeClaimTemplate or ephemeral: true, for example volumeClaimTemplate: {spec: {resources: {requests: {storage: 10Gi}}}}"
// +kubebuilder:validation:XValidation:rule="has(self.volumeClaimTemplate) == has(oldSelf.volumeClaimTemplate)",message="cannot switch between volumeClaimTemplate and ephemeral; delete the Producer and create it with the other volume"
// +kubebuilder:validation:XValidation:rule="!has(self.persistentVolumeClaimRetentionPolicy) || has(self.volumeClaimTemplate)",message="persistentVolumeClaimRetentionPolicy needs volumeClaimTemplate"
type EmbeddedQueue struct {
	// Template of the PersistentVolumeClaim that holds the jobs. In its spec, only the storage request can be
	// changed later, and only upwards.
	// +optional
	VolumeClaimTemplate *VolumeClaimTemplate `json:"volumeClaimTemplate,omitempty"`

	// What happens to the claim when the Producer is deleted. By default the claim is kept. This field needs
	// volumeClaimTemplate.
	// +optional
	PersistentVolumeClaimRetentionPolicy *ClaimRetentionPolicy `json:"persistentVolumeClaimRetentionPolicy,omitempty"`

	// Keeps the jobs in an emptyDir, instead of a volumeClaimTemplate. They survive a restart of the container,
	// and are lost when the pod is deleted.
	// +optional
	Ephemeral bool `json:"ephemeral,omitempty"`
}

// VolumeClaimTemplate describes the PersistentVolumeClaim of an embedded queue.
type VolumeClaimTemplate struct {
	// Labels and annotations of the claim. A change does not affect an existing claim. It applies to claims that
	// are created after the storage request is next raised.
	// +optional
	Metadata ClaimMetadata `json:"metadata,omitzero"`

	// Spec of the claim: a subset of the fields of a PersistentVolumeClaim.
	// +required
	Spec ClaimSpec `json:"spec"`
}

// ClaimMetadata is the metadata that a claim gets in addition to the operator's labels.
type ClaimMetadata struct {
	// Labels of the claim.
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations of the claim.
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ClaimSpec is a subset of a PersistentVolumeClaim's spec. It omits fields that have only one useful value.
//
// +kubebuilder:validation:XValidation:rule="has(self.accessModes) == has(oldSelf.accessModes) && (!has(self.accessModes) || self.accessModes == oldSelf.accessModes) && has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName) && has(self.volumeName) == has(oldSelf.volumeName) && (!has(self.volumeName) || self.volumeName == oldSelf.volumeName) && has(self.dataSource) == has(oldSelf.dataSource) && (!has(self.dataSource) || self.dataSource == oldSelf.dataSource)",message="volumeClaimTemplate.spec is immutable, except that resources.requests.storage can be increased"
type ClaimSpec struct {
	// Access modes of the volume. Set `[ReadWriteOnce]` if the storage class does not support ReadWriteOncePod.
	// Defaults to [ReadWriteOncePod].
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=4
	// +kubebuilder:validation:items:Enum=ReadWriteOncePod;ReadWriteOnce;ReadWriteMany
	AccessModes []corev1.PersistentVolumeAccessMode `json:"accessModes,omitempty"`

	// Storage class of the volume. If unset, the cluster's default class is used. An empty string means no class.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`

	// Name of a PersistentVolume to bind the claim to.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	VolumeName string `json:"volumeName,omitempty"`

	// Object from which the new volume is populated, such as a snapshot.
	// +optional
	DataSource *ClaimSource `json:"dataSource,omitempty"`

	// Resources of the volume.
	// +required
	Resources ClaimResources `json:"resources"`
}

// ClaimSource is an object from which a volume is populated.
type ClaimSource struct {
	// API group of the object. Leave it empty for a PersistentVolumeClaim.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	APIGroup string `json:"apiGroup,omitempty"`

	// Kind of the object, such as VolumeSnapshot.
	// +required
	// +kubebuilder:validation:MaxLength=63
	Kind string `json:"kind"`

	// Name of the object.
	// +required
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// ClaimResources is the size of a volume.
type ClaimResources struct {
	// Minimum resources of the volume.
	// +required
	Requests ClaimRequests `json:"requests"`
}

// ClaimRequests is the minimum size of a volume.
type ClaimRequests struct {
	// Size of the volume, such as 10Gi. It can be raised if the storage class allows volume expansion.
	// +required
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('1Mi')) >= 0",message="resources.requests.storage must be at least 1Mi, with a unit such as 10Gi"
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity(string(oldSelf))) >= 0",message="resources.requests.storage cannot be decreased"
	Storage resource.Quantity `json:"storage"`
}

// ClaimRetentionPolicy says what happens to the claim when the Producer is deleted.
type ClaimRetentionPolicy struct {
	// Retain keeps the claim: a new Producer with the same name continues with its jobs. Delete deletes the claim
	// with the Producer.
	// +optional
	// +kubebuilder:default=Retain
	// +kubebuilder:validation:Enum=Retain;Delete
	WhenDeleted appsv1.PersistentVolumeClaimRetentionPolicyType `json:"whenDeleted,omitempty"`
}

// PostgresQueue names the database.
type PostgresQueue struct {
	// Key of a Secret, in the same namespace, that holds the database URL in the form
	// postgres://user:password@host:port/database.
	// +required
	URLSecretKeyRef SecretKeyRef `json:"urlSecretKeyRef"`
}

// SecretKeyRef is a key of a Secret in the same namespace.
type SecretKeyRef struct {
	// Name of the Secret.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.size() >= 1",message="urlSecretKeyRef.name must be the name of a Secret"
	// +kubebuilder:validation:XValidation:rule="oldSelf.hasValue() && oldSelf.value() == self || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",optionalOldSelf=true,message="urlSecretKeyRef.name must be the lower-case name of a Secret in the same namespace, such as database"
	Name string `json:"name"`

	// Key within the Secret.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[-._a-zA-Z0-9]+$')",message="urlSecretKeyRef.key must be the name of a key: letters, digits, -, _ and ., such as url"
	Key string `json:"key"`
}
