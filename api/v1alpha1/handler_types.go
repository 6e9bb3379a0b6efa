package v1alpha1

// Handler says how jobs reach a program that does not use the Go SDK.
//
// +kubebuilder:validation:XValidation:rule="has(self.http)",message="handler must say how jobs reach the program, for example http: {port: 8080}"
type Handler struct {
	// Posts each job to an HTTP server in the container "worker". The status code of the response decides the outcome.
	// +optional
	HTTP *HTTPHandler `json:"http,omitempty"`
}

// HTTPHandler is the address of an HTTP server in the container "worker".
type HTTPHandler struct {
	// Port on which the server listens. The container gets it in the variable PORT, unless the template sets that.
	// +optional
	// +kubebuilder:default=8080
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 65535",message="port must be between 1 and 65535"
	// +kubebuilder:validation:XValidation:rule="!(self in [8081, 8082, 9000])",message="port must not be 8081, 8082 or 9000, which are reserved for the agent: use another port, such as 8080"
	Port int32 `json:"port,omitempty"`

	// Path to which jobs are posted. It may have a query.
	// +optional
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*$')",message="path must be a URL path that begins with a slash, such as /jobs, with special characters percent-encoded"
	Path string `json:"path,omitempty"`
}
