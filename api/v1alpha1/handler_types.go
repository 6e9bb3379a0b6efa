package v1alpha1

// Handler says how jobs reach a program that does not use the Go SDK. Set exactly one of its fields.
//
// +kubebuilder:validation:XValidation:rule="has(self.http) || has(self.exec) || has(self.pull)",message="handler must say how jobs reach the program: set http: {port: 8080}, exec: {command: [python3, job.py]} or pull: {} (with the braces)"
// +kubebuilder:validation:XValidation:rule="(has(self.http) ? 1 : 0) + (has(self.exec) ? 1 : 0) + (has(self.pull) ? 1 : 0) <= 1",message="handler must have only one of http, exec and pull: remove the others"
type Handler struct {
	// Posts each job to an HTTP server in the container "worker". The status code of the response decides the outcome.
	// +optional
	HTTP *HTTPHandler `json:"http,omitempty"`

	// Runs a command for each job in the container "worker". The exit code decides the outcome.
	// +optional
	Exec *ExecHandler `json:"exec,omitempty"`

	// Lets a loop in the container "worker" ask for jobs over HTTP, at the address in the variable
	// WORKPULL_AGENT_URL. It has no fields: write `pull: {}`.
	// +optional
	Pull *PullHandler `json:"pull,omitempty"`
}

// HTTPHandler describes an HTTP server in the container "worker".
type HTTPHandler struct {
	// Number of the port on which the server listens, such as 8080. The container gets it in the variable PORT, unless
	// the template sets that. The ports 8081, 8082 and 9000 are reserved for the agent.
	// +optional
	// +kubebuilder:default=8080
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 65535",message="port must be between 1 and 65535"
	// +kubebuilder:validation:XValidation:rule="!(self in [8081, 8082, 9000])",message="port must not be 8081, 8082 or 9000, which are reserved for the agent: use another port, such as 8080"
	Port int32 `json:"port,omitempty"`

	// Path to which jobs are posted, such as `/jobs`. It may have a query.
	// +optional
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*$')",message="path must be a URL path that begins with a slash, such as /jobs, with special characters percent-encoded"
	Path string `json:"path,omitempty"`

	// Reuses a connection for several jobs, which makes short jobs faster. The server must read the whole body of each
	// request. If a job gets no response on a reused connection, it is sent again at once without using up an
	// attempt, so it can run twice.
	//
	// A program that uses `serve` does not need this field. Without it, its connections are reused too, and no job is
	// sent again.
	// +optional
	KeepAlive bool `json:"keepAlive,omitempty"`

	// Path that shows whether the server is ready, such as `/health`. The server gets jobs only while it answers a GET
	// of this path with 2xx. If unset, the server is ready when its port is open.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^(/([-A-Za-z0-9._~!&()*+,;=:@/?]|%[0-9A-Fa-f]{2})*)?$')",message="readyPath must be a URL path that begins with a slash, such as /health, with special characters percent-encoded"
	ReadyPath string `json:"readyPath,omitempty"`

	// The list and the map are pointers, so that programs can compare two values of this type with ==.

	// Status codes with which the server says that it is loading or busy, such as `[503, 409]`. Such an answer does not
	// use up an attempt.
	//
	// The worker then takes no jobs for the time in the Retry-After header, or else for 1 s.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(code, code >= 400 && code <= 599)",message="each status code must be between 400 and 599, such as [503, 409]"
	UnavailableOn *[]int32 `json:"unavailableOn,omitempty"`

	// Fails the attempt if the JSON body of a 2xx response reports a failure, such as `{field: status, value: failed}`.
	// +optional
	FailOn *FailOn `json:"failOn,omitempty"`

	// Headers to add to each request, such as `{Host: shop.example.com, X-Forwarded-Proto: https}`. They replace
	// headers of the same name, including the job's Content-Type. Every user who can read the pool or its pods can see
	// the values. A name has at most 128 characters. Connection, Content-Length, Transfer-Encoding, Upgrade and
	// Workpull-* are reserved.
	// +optional
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="self.all(name, name.matches('^[-A-Za-z0-9_.]{1,128}$'))",message="a name must be at most 128 letters, digits, hyphens, underscores and dots, such as X-Forwarded-Proto"
	// +kubebuilder:validation:XValidation:rule="!self.exists(name, name.matches('^(?i:connection|content-length|transfer-encoding|upgrade|workpull-.*)$'))",message="Connection, Content-Length, Transfer-Encoding, Upgrade and Workpull-* are reserved for the agent: remove the header"
	// +kubebuilder:validation:XValidation:rule="self.all(a, self.exists_one(b, a.lowerAscii() == b.lowerAscii()))",message="two names differ only in case: remove one"
	// +kubebuilder:validation:XValidation:rule="self.all(name, name.lowerAscii() != 'host' || self[name].matches('^[^/ ]+$'))",message="Host must be a name without a scheme or path, such as shop.example.com"
	Headers *map[string]HeaderValue `json:"headers,omitempty"`

	// Set this for a server that exits after each job and sends neither Content-Length nor a chunked body. A 2xx response
	// then counts as complete when the connection closes, even if the server exits. A crash in the middle of such a response also counts as a success.
	// +optional
	ConfirmOnClose bool `json:"confirmOnClose,omitempty"`

	// Set this if your server stops its work when the connection closes, as most model servers do. The agent then closes
	// its side when a job is canceled or times out. Otherwise it waits for the response, which counts as usual.
	// `serve` in Python and TypeScript needs no such setting.
	// +optional
	StopsOnClose bool `json:"stopsOnClose,omitempty"`

	// Lets a job run on when it is canceled or times out, even with `serve` or stopsOnClose.
	// +optional
	IgnoresCancellation bool `json:"ignoresCancellation,omitempty"`

	// Lets other pods connect to the server, and so make it run jobs of their own. Without this field, a NetworkPolicy
	// closes all ports of the pod but Workpull's. If the operator can still connect to the server, a new template fails.
	// +optional
	Exposed bool `json:"exposed,omitempty"`
}

// HeaderValue is the value of an HTTP header.
//
// +kubebuilder:validation:MaxLength=1024
// +kubebuilder:validation:XValidation:rule="!self.matches('[[:cntrl:]]')",message="a value must be one line without control characters"
type HeaderValue string

// FailOn names a field of a JSON response, and the value that means a failure.
type FailOn struct {
	// Name of the field, such as `status`. Dots lead into nested objects and into all items of an array, as in `result.status`.
	// +required
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^.$/[][^.[]*([.][^.[]+)*$') && !self.matches('(^|[.])[0-9*]+([.]|$)')",message="field must be a name such as status, or names with dots between them such as result.status, with no index: all items of an array are searched"
	Field string `json:"field"`

	// Value that means a failure, such as `failed`. Write a number or a boolean in quotes, such as `"false"`. If unset,
	// the attempt fails if the field exists and is not null, false, 0 or empty.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	Value string `json:"value,omitempty"`
}

// ExecHandler is a command that runs once for each job.
type ExecHandler struct {
	// The program and its arguments, such as `[python3, job.py]`. It gets the job's body on its standard input. It runs
	// without a shell, in place of the image's ENTRYPOINT and CMD, and the container "worker" must have no command or
	// args.
	//
	// Kubernetes replaces `$(NAME)` with the container's variable, and `$$` with `$`.
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=32768
	// +kubebuilder:validation:XValidation:rule="self.size() > 0 && self[0].size() > 0",message="command must begin with the name of a program, such as [python3, job.py]"
	Command []string `json:"command"`
}

// PullHandler is a loop that asks the agent for jobs.
type PullHandler struct{}
