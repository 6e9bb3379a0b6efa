package v1alpha1

// IntakeTLS names the intake's certificate.
type IntakeTLS struct {
	// Name of a Secret in this namespace with `tls.crt` and `tls.key`. A new certificate in it replaces no pod.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="secretName must be the lower-case name of a Secret in the same namespace, such as jobs-https"
	SecretName string `json:"secretName"`
}

// IntakeAuth is atomic, because server-side apply turns other objects into null when it removes their last field.
// Applying `auth: {}` would then open the intake to the namespace.

// IntakeAuth lists the clients that may use the intake.
//
// +structType=atomic
// +kubebuilder:validation:XValidation:rule="has(self.apiKeysSecretName) || !has(self.callers) || self.callers.all(c, !has(c.apiKey))",message="a caller with apiKey needs apiKeysSecretName, the name of the Secret that has this entry"
type IntakeAuth struct {
	// Name of a Secret in this namespace with the API keys. A change of its entries replaces no pod.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="apiKeysSecretName must be the lower-case name of a Secret in the same namespace, such as jobs-keys"
	APIKeysSecretName string `json:"apiKeysSecretName,omitempty"`

	// The clients and their roles. Each has one of ownNamespace, serviceAccount, apiKey and anyone, and at least one
	// role. A client has the roles of all callers that it matches. A change usually
	// takes a few seconds and at most two minutes. It replaces no pod, except to return the intake to a service mesh.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Callers []Caller `json:"callers,omitempty"`
}

// Caller is a client of the intake.
//
// +kubebuilder:validation:XValidation:rule="[has(self.serviceAccount), has(self.apiKey), self.?ownNamespace.orValue(false), self.?anyone.orValue(false)].exists_one(set, set)",message="a caller must have exactly one of ownNamespace: true, serviceAccount, apiKey and anyone: true, such as {serviceAccount: {name: web}, roles: [Submit]}"
type Caller struct {
	// Admits clients that send a token of this ServiceAccount. The token must have the audience
	// `workpull.dev/NAMESPACE/PRODUCER`.
	// +optional
	ServiceAccount *ServiceAccountRef `json:"serviceAccount,omitempty"`

	// Admits clients that send an API key. This is the name of an entry in the Secret `apiKeysSecretName`, and not the
	// key itself. Each line of that entry is a key of at least 32 characters.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')",message="apiKey must be the name of an entry in the Secret, such as partner, and not the key itself"
	APIKey string `json:"apiKey,omitempty"`

	// Admits the pods of the Producer's namespace by their addresses, without credentials. That leaves out pods with
	// hostNetwork, and requests through a proxy or a mesh's sidecar.
	// +optional
	OwnNamespace bool `json:"ownNamespace,omitempty"`

	// Admits every client that can reach the intake, without credentials.
	// +optional
	Anyone bool `json:"anyone,omitempty"`

	// What the caller may do. `Submit` allows it to submit jobs and batches. `Read` allows it to read jobs, results and
	// the status. `Operate` allows everything.
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=3
	// +kubebuilder:validation:XValidation:rule="self.size() > 0",message="roles must have one or more of Submit, Read and Operate"
	Roles []CallerRole `json:"roles"`
}

// ServiceAccountRef names a ServiceAccount.
type ServiceAccountRef struct {
	// Namespace of the ServiceAccount. If unset, it is that of the Producer.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="namespace must be the lower-case name of one namespace, such as shop"
	Namespace string `json:"namespace,omitempty"`

	// Name of the ServiceAccount.
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="name must be the lower-case name of one ServiceAccount without its namespace, such as web"
	Name string `json:"name"`
}

// CallerRole is a set of the intake's routes.
//
// +kubebuilder:validation:Enum=Submit;Read;Operate
type CallerRole string

// Roles of callers.
const (
	CallerSubmit  CallerRole = "Submit"
	CallerRead    CallerRole = "Read"
	CallerOperate CallerRole = "Operate"
)
