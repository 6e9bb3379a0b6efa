# Installs the programs that the tests, the linters and the benchmarks start. Most are Debian packages.

##@ Programs that the tests start

# The programs of the tests that Go can build. They need no root.
TEST_TOOLS := $(HELM) $(KUSTOMIZE) assets

.PHONY: tools-setup
tools-setup: ## Find or build the programs of the tests that need no root
	@echo "Looking for Helm, kustomize, tsc and the API server. Their first build takes several minutes."
	@$(MAKE) -s -k $(TEST_TOOLS) $(JS_TOOLS) || echo "warning: a program could not be built, so its tests cannot run" >&2

.PHONY: test-setup
test-setup: $(TEST_TOOLS) $(PROMTOOL) postgres-setup languages-setup $(JS_TOOLS) browser-setup containerd-setup ## Install the programs that the tests start (needs root on Debian)

.PHONY: compiler-setup
compiler-setup:
	@if ! command -v $(firstword $(RACE_CC)) > /dev/null; then \
	  echo "the race detector needs a C compiler: installing gcc and libc6-dev"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install gcc and libc6-dev yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends gcc libc6-dev; \
	fi

# The tests of the module test/cluster start containerd and ip.
.PHONY: containerd-setup
containerd-setup:
	@{ command -v containerd && command -v ip; } > /dev/null || { $(CLUSTER_TOOL) packages; }

# Tests run PostgreSQL servers and PgBouncers of their own. PgBouncer's package would start and
# enable a service, so only its program and its dependencies are installed.
.PHONY: postgres-setup
postgres-setup:
	@if ! ls /usr/lib/postgresql/*/bin/initdb > /dev/null 2>&1; then \
	  echo "the tests run PostgreSQL servers of their own: installing Debian's, without starting its service"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install postgresql-15 or later yourself" >&2; exit 1; }; \
	  export DEBIAN_FRONTEND=noninteractive; \
	  apt-get update -q && apt-get install -y -q --no-install-recommends postgresql-common; \
	  sed -i -E 's/^#?(create_main_cluster) .*/\1 = false/' /etc/postgresql-common/createcluster.conf; \
	  apt-get install -y -q --no-install-recommends postgresql; \
	fi
	@if ! PATH="$$PATH:/usr/local/sbin:/usr/sbin" command -v pgbouncer > /dev/null; then \
	  echo "the tests run PgBouncers of their own: installing Debian's, without its service"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install pgbouncer yourself" >&2; exit 1; }; \
	  scratch="$$(mktemp -d)"; trap 'rm -rf "$$scratch"' EXIT; cd "$$scratch"; \
	  apt-get update -q; apt-get download -q pgbouncer; \
	  DEBIAN_FRONTEND=noninteractive apt-get satisfy -y -q --no-install-recommends "$$(dpkg-deb -f ./*.deb Depends)"; \
	  dpkg-deb -x ./*.deb .; install -D usr/sbin/pgbouncer /usr/local/sbin/pgbouncer; \
	fi

# Tests run the examples and install the clients in Python and JavaScript. The image e2e-python is made of Debian's Python.
.PHONY: languages-setup
languages-setup:
	@missing=; \
	[ -x /usr/bin/python3 ] || missing+=" python3"; \
	for module in pip setuptools wheel aiohttp; do /usr/bin/python3 -c "import $$module" 2> /dev/null || missing+=" python3-$$module"; done; \
	command -v node > /dev/null || missing+=" nodejs"; \
	command -v npm > /dev/null || missing+=" npm"; \
	command -v curl > /dev/null || missing+=" curl"; \
	if [ -n "$$missing" ]; then \
	  echo "the tests run Python, JavaScript and curl: installing Debian's$$missing"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install$$missing yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends $$missing; \
	fi

# The end-to-end test of the language guides builds their images, and installs the Python package without an index.
.PHONY: guides-setup
guides-setup:
	@if ! command -v buildah > /dev/null || ! /usr/bin/python3 -c 'import ensurepip' 2> /dev/null || ! ls /usr/share/python-wheels/wheel-* > /dev/null 2>&1; then \
	  echo "the tests follow the language guides: installing Debian's buildah, python3-venv and python3-wheel-whl"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install buildah, python3-venv and python3-wheel-whl yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends buildah python3-venv python3-wheel-whl; \
	fi

.PHONY: browser-setup
browser-setup:
	@if ! command -v chromedriver > /dev/null; then \
	  echo "the tests open the page in a browser: installing Debian's chromium and chromium-driver"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install chromium and chromium-driver yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends chromium chromium-driver; \
	fi

.PHONY: servers-setup
servers-setup: languages-setup
	@if ! command -v php > /dev/null || ! command -v puma > /dev/null || ! command -v rails > /dev/null; then \
	  echo "the tests run PHP, Rails and Puma: installing Debian's"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install php-cli, ruby-railties and puma yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends php-cli ruby-railties puma; \
	fi
	@if [ ! -d $(SERVERS)/node_modules/express ]; then \
	  [ -n "$(CONDA)" ] || { echo "the Python servers and llama.cpp come from conda-forge: install micromamba or conda" >&2; exit 1; }; \
	  rm -rf $(SERVERS); \
	  $(CONDA) create --yes --quiet --prefix $(SERVERS) --override-channels --channel conda-forge $(SERVER_PACKAGES); \
	  npm install --prefix $(SERVERS) --ignore-scripts --no-audit --no-fund express@5; \
	fi

.PHONY: frameworks-setup
frameworks-setup: languages-setup postgres-setup ## Install Django, PostgreSQL, ffmpeg and the other programs of test-frameworks (needs micromamba or conda)
	@if ! command -v ffmpeg > /dev/null; then \
	  echo "the tests run ffmpeg: installing Debian's"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install ffmpeg yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends ffmpeg; \
	fi
	@if [ ! -e $(FRAMEWORKS)/complete ]; then \
	  [ -n "$(CONDA)" ] || { echo "Django and the other Python packages come from conda-forge: install micromamba or conda" >&2; exit 1; }; \
	  rm -rf $(FRAMEWORKS); \
	  $(CONDA) create --yes --quiet --prefix $(FRAMEWORKS) --override-channels --channel conda-forge $(FRAMEWORK_PACKAGES); \
	  cp $(FRAMEWORK_TESTDATA)/package*.json $(FRAMEWORKS); \
	  npm ci --prefix $(FRAMEWORKS) --ignore-scripts --no-audit --no-fund; \
	  touch $(FRAMEWORKS)/complete; \
	fi

# The brokers of the relay's tests. Debian 12 has RabbitMQ 3.10, and moto imitates SQS. pika is the client in the manual's consumer.
RABBITMQ_3 := $(BIN)/rabbitmq-3
RABBITMQ_4 := $(BIN)/rabbitmq-4.2.5
MOTO := $(BIN)/moto-5.1.22
PIKA := $(BIN)/pika-1.3.1

.PHONY: brokers-setup
brokers-setup: $(RABBITMQ_3)/complete $(RABBITMQ_4)/complete $(MOTO)/complete $(PIKA)/complete ## Put RabbitMQ 3, RabbitMQ 4, moto and pika into the cache (needs Debian, and micromamba or conda)

# The packages of RabbitMQ and of Erlang would each start and enable a service, so they are only unpacked.
$(RABBITMQ_3)/complete:
	@echo "the tests run RabbitMQ servers of their own: unpacking Debian's, without its service"
	@command -v apt-get > /dev/null || { echo "RabbitMQ 3 comes from Debian: run this on Debian or Ubuntu" >&2; exit 1; }
	@[ "$$(id -u)" != 0 ] || apt-get update -q
	@scratch="$$(mktemp -d)"; trap 'rm -rf "$$scratch"' EXIT; cd "$$scratch"; \
	apt-get download -q rabbitmq-server erlang-asn1 $$(apt-cache depends --important rabbitmq-server | grep -oE 'erlang-[a-z-]+$$' | grep -v hipe); \
	rm -rf $(@D); mkdir -p $(@D); for package in ./*.deb; do dpkg-deb -x "$$package" $(@D); done
	@sed -i 's|ROOTDIR="\?/usr/lib/erlang"\?|ROOTDIR=$(@D)/usr/lib/erlang|' $(@D)/usr/lib/erlang/bin/erl
	@touch $@

$(RABBITMQ_4)/complete: PACKAGES := $(subst rabbitmq-,rabbitmq-server=,$(notdir $(RABBITMQ_4)))
$(MOTO)/complete: PACKAGES := $(subst -,=,$(notdir $(MOTO))) flask flask-cors
$(PIKA)/complete: PACKAGES := $(subst -,=,$(notdir $(PIKA)))
$(RABBITMQ_4)/complete $(MOTO)/complete $(PIKA)/complete:
	@[ -n "$(CONDA)" ] || { echo "RabbitMQ 4, moto and pika come from conda-forge: install micromamba or conda" >&2; exit 1; }
	@rm -rf $(@D)
	$(CONDA) create --yes --quiet --prefix $(@D) --override-channels --channel conda-forge $(PACKAGES)
	@touch $@

# The oldest and the newest versions that the clients support, each as Python-aiohttp-Node.js.
# docs/reference/platforms.md names them too.
CLIENT_VERSIONS ?= 3.10-3.8-20 3.15-3.13-26

.PHONY: clients-setup
clients-setup: $(CLIENT_VERSIONS:%=$(BIN)/clients-%/complete) ## Put the oldest and the newest Python and Node.js into the cache (needs micromamba or conda)

$(BIN)/clients-%/complete:
	@[ -n "$(CONDA)" ] || { echo "these versions of Python and Node.js come from conda-forge: install micromamba or conda" >&2; exit 1; }
	@rm -rf $(@D)
	$(CONDA) create --yes --quiet --prefix $(@D) --override-channels --channel conda-forge $(join python= aiohttp= nodejs=,$(subst -, ,$*)) pip setuptools wheel
	@touch $@

.PHONY: python-linters-setup
python-linters-setup:
	@if ! command -v flake8 > /dev/null || ! command -v mypy > /dev/null || ! { /usr/bin/python3 -c 'import aiohttp' || python3 -c 'import aiohttp'; } 2> /dev/null; then \
	  echo "the Python client is checked with flake8, mypy and aiohttp's types: installing Debian's"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install flake8, mypy and aiohttp yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends flake8 mypy python3-aiohttp; \
	fi

# The package redis-server would start a service. Its program is only a link to one of redis-tools.
.PHONY: redis-setup
redis-setup:
	@if ! command -v redis-server > /dev/null; then \
	  echo "the peers of the benchmarks need Redis: installing Debian's, without its service"; \
	  [ "$$(id -u)" = 0 ] || { echo "not root: install redis-server yourself" >&2; exit 1; }; \
	  apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends redis-tools; \
	  ln -sf /usr/bin/redis-check-rdb /usr/local/bin/redis-server; \
	fi
