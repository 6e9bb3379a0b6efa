package programs

// Program is the name of an outside program, as a skipped test reports it.
type Program string

// The programs that tests start. Go, sh and the basic tools of a shell, such as cmp and tar, are taken for granted.
const (
	Aiohttp      Program = "aiohttp" // its path is that of a Python which has the library
	APIServer    Program = "kube-apiserver"
	Buildah      Program = "buildah"
	ChromeDriver Program = "chromedriver"
	Containerd   Program = "containerd"
	Curl         Program = "curl"
	Etcd         Program = "etcd"
	Git          Program = "git"
	Helm         Program = "helm"
	IP           Program = "ip"
	Kubectl      Program = "kubectl"
	Kustomize    Program = "kustomize"
	Make         Program = "make"
	Moto         Program = "moto_server"
	NFT          Program = "nft"
	Node         Program = "node"
	NPM          Program = "npm"
	Nsenter      Program = "nsenter"
	PgBouncer    Program = "pgbouncer"
	Pika         Program = "pika"     // its path is that of a Python which has the library
	Pip          Program = "pip"      // its path is that of a Python which can build and install a package without an index
	Postgres     Program = "postgres" // PostgreSQL's other programs are in the same folder
	Promtool     Program = "promtool"
	Python       Program = "python3"
	RabbitMQ3    Program = "rabbitmq-3" // its path is that of rabbitmq-server, and Erlang is in ../../erlang
	RabbitMQ4    Program = "rabbitmq-4" // likewise
	Setpriv      Program = "setpriv"
	Setsid       Program = "setsid"
	SHA256Sum    Program = "sha256sum"
	TSC          Program = "tsc"  // in a folder node_modules/.bin, whose parent also has the types of Node.js
	Venv         Program = "venv" // its path is that of a Python which can create a virtual environment, and build a package there without an index
)

// source says how a program is found, and how a user gets it.
type source struct {
	// variable names the program or its folder. If it is set, nothing else is searched.
	variable string
	// cached is a pattern of the file that make puts into the cache folder.
	cached string
	// places are searched next, in order. Each is a name in PATH, or a pattern of absolute paths.
	places []string
	// probe has arguments with which a file of places must succeed, and prints is a part of its output.
	probe  []string
	prints string

	get string
}

// PythonWheels is the folder of Debian's wheels of setuptools and wheel, which [Venv] needs.
const PythonWheels = "/usr/share/python-wheels"

const recentPython = "import sys; assert sys.version_info >= (3, 10)"

var table = map[Program]source{
	APIServer: {variable: "KUBEBUILDER_ASSETS", cached: "assets/kube-apiserver", get: getAssets},
	Etcd:      {variable: "KUBEBUILDER_ASSETS", cached: "assets/etcd", get: getAssets},
	Kubectl:   {variable: "KUBEBUILDER_ASSETS", cached: "assets/kubectl", get: getAssets},
	Helm: {
		variable: "HELM", cached: "tools-helm-*/helm", places: []string{"helm"}, probe: []string{"version"}, prints: `"v4.`,
		get: "run make helm, or install Helm 4",
	},
	Kustomize: {
		variable: "KUSTOMIZE", cached: "tools-kustomize-*/kustomize", places: []string{"kustomize"}, probe: []string{"version"}, prints: "v5.",
		get: "run make kustomize, or install kustomize 5",
	},
	Promtool: {
		variable: "PROMTOOL", cached: "prometheus/promtool", places: []string{"promtool"},
		get: "install Prometheus, and put its promtool in PATH",
	},
	Postgres: {
		places: []string{"/usr/lib/postgresql/[2-9][0-9]/bin/postgres", "/usr/lib/postgresql/1[5-9]/bin/postgres"},
		get:    "install PostgreSQL 15 or later in /usr/lib/postgresql (Debian: postgresql)",
	},
	Python: {
		places: []string{"python3"}, probe: []string{"-c", recentPython},
		get: "install Python 3.10 or later (Debian: python3)",
	},
	Pip: {
		variable: "WHEEL_PYTHON", places: []string{"/usr/bin/python3", "python3"},
		probe: []string{"-c", recentPython + "; import setuptools, wheel, pip"},
		get:   "install Python 3.10 or later with pip, setuptools and wheel (Debian: python3-pip python3-setuptools python3-wheel), or set WHEEL_PYTHON to such a Python",
	},
	Aiohttp: {
		variable: "AIOHTTP_PYTHON", places: []string{"/usr/bin/python3", "python3"},
		probe: []string{"-c", recentPython + "; import importlib.util as u; assert u.find_spec('aiohttp')"},
		get:   "install Python 3.10 or later with aiohttp (Debian: python3-aiohttp), or set AIOHTTP_PYTHON to such a Python",
	},
	Venv: {
		places: []string{"/usr/bin/python3"}, probe: []string{"-c", "import ensurepip, glob; assert glob.glob('" + PythonWheels + "/wheel-*')"},
		get: "install Debian's python3-venv and python3-wheel-whl",
	},
	TSC: {cached: "tools-js-*/node_modules/.bin/tsc", get: "run make lint-js"},

	RabbitMQ3: {cached: "rabbitmq-3/usr/lib/rabbitmq/bin/rabbitmq-server", get: getBrokers},
	RabbitMQ4: {cached: "rabbitmq-4.*/lib/rabbitmq/sbin/rabbitmq-server", get: getBrokers},
	Moto:      {cached: "moto-*/bin/moto_server", get: getBrokers},
	Pika:      {cached: "pika-*/bin/python3", get: getBrokers},

	// The PATH of a user other than root often lacks the sbin folders.
	PgBouncer:    {places: []string{"pgbouncer", "/usr/local/sbin/pgbouncer", "/usr/sbin/pgbouncer"}, get: "install PgBouncer (Debian: pgbouncer)"},
	Buildah:      {places: []string{"buildah"}, get: "install buildah"},
	ChromeDriver: {places: []string{"chromedriver"}, get: "install Chromium and its driver (Debian: chromium chromium-driver)"},
	Containerd:   {places: []string{"containerd"}, get: "install containerd"},
	Curl:         {places: []string{"curl"}, get: "install curl"},
	Git:          {places: []string{"git"}, probe: []string{"rev-parse"}, get: "install git, and run the tests in a clone"},
	IP:           {places: []string{"ip"}, get: "install iproute2"},
	Make:         {places: []string{"make"}, get: "install GNU make"},
	NFT:          {places: []string{"nft"}, get: "install nftables"},
	Node:         {places: []string{"node"}, get: "install Node.js (Debian: nodejs)"},
	NPM:          {places: []string{"npm"}, get: "install npm"},
	Nsenter:      {places: []string{"nsenter"}, get: "install util-linux"},
	Setpriv:      {places: []string{"setpriv"}, get: "install util-linux"},
	Setsid:       {places: []string{"setsid"}, get: "install util-linux"},
	SHA256Sum:    {places: []string{"sha256sum"}, get: "install GNU coreutils"},
}

const getAssets = "run make assets, or set KUBEBUILDER_ASSETS to a folder with etcd, kube-apiserver and kubectl"

const getBrokers = "run make brokers-setup"
