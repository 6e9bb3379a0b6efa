package v1alpha1

// Labels that the operator puts on the objects that it creates.
const (
	// LabelName, LabelInstance, LabelComponent and LabelManagedBy are the
	// recommended labels of Kubernetes.
	LabelName      = "app.kubernetes.io/name"
	LabelInstance  = "app.kubernetes.io/instance"
	LabelComponent = "app.kubernetes.io/component"
	LabelManagedBy = "app.kubernetes.io/managed-by"

	// LabelProducer is the name of the Producer that the object belongs to.
	LabelProducer = "workpull.dev/producer"
	// LabelPool is the name of the WorkerPool that a pod or a revision
	// belongs to.
	LabelPool = "workpull.dev/pool"
	// LabelSource is the name of the source that a relay's Deployment or pod belongs to.
	LabelSource = "workpull.dev/source"
	// LabelRevision is the hash of the template that the pod of a worker or
	// a relay was created from.
	LabelRevision = "workpull.dev/revision"
	// LabelBudget is the name of the WorkerBudget that admitted a worker pod.
	LabelBudget = "workpull.dev/budget"
	// LabelRole marks the producer pod that serves the intake (RoleActive).
	// With standbys, pods are created as RoleStandby, and the operator
	// labels the pod that holds the Lease.
	LabelRole = "workpull.dev/role"
	// LabelHandlerPort is HandlerPortClosed on the worker pods whose HTTP handler
	// a NetworkPolicy of the operator protects.
	LabelHandlerPort = "workpull.dev/handler-port"
	// LabelMembership is MembershipMember on pods that are members of the
	// producer's GoAkt cluster; its discovery selects them by it.
	LabelMembership = "workpull.dev/membership"
)

// AnnotationRestartedAt is the annotation of a template that kubectl workpull restart sets, as kubectl rollout restart does.
const AnnotationRestartedAt = "kubectl.kubernetes.io/restartedAt"

// Annotations of a WorkerPool that kubectl workpull rollout sets. They are outside the spec, so that they hold when its
// manifest is applied again.
const (
	// AnnotationAccept has a revision from which the pool does not go back because of its jobs.
	AnnotationAccept = "workpull.dev/accept"
	// AnnotationUndo has the revision that workers get in place of spec.template, a slash, and the number that the
	// ControllerRevision of spec.template has. Each change of the template gives that a new number, which ends the undo.
	AnnotationUndo = "workpull.dev/undo"
)

// Values of the labels.
const (
	NameWorkpull      = "workpull"
	ComponentProducer = "producer"
	ComponentWorker   = "worker"
	ComponentRelay    = "relay"
	ComponentOperator = "operator"
	ManagedByOperator = "workpull-operator"
	RoleActive        = "active"
	RoleStandby       = "standby"
	HandlerPortClosed = "closed"
)
