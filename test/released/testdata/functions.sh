# The settings and functions of each server and step.
set -euo pipefail

export WORKPULL_PRODUCER=jobs WORKPULL_POOL=workers WORKPULL_POD_NAME=workers-0 WORKPULL_PRODUCER_HOST=127.0.0.1
export WORKPULL_LISTEN_IP=127.0.0.1 WORKPULL_HEALTH_PORT=0 WORKPULL_QUEUE=embedded WORKPULL_QUEUE_DIR=$HOME/queue
export WORKPULL_MAX_ATTEMPTS=2 WORKPULL_BACKOFF=1ms WORKPULL_BACKOFF_MAX=1h WORKPULL_RESULT_RETENTION=1h WORKPULL_DEDUPLICATION_WINDOW=1h
export PORT=$WORKPULL_HANDLER_PORT WORKPULL_CONCURRENCY=1 PYTHONPATH=$library/sources/client/python PYTHONPYCACHEPREFIX=$released/pycache
admin=http://127.0.0.1:$WORKPULL_ADMIN_PORT

# plain COMMAND ARGUMENT... runs the plug-in, and wp does so with JSON as the output.
plain() { "$plugin/kubectl-workpull" "$1" jobs --url "$admin" "${@:2}"; }
wp() { plain "$@" -o json; }

# api METHOD PATH ARGUMENT... prints an answer's body, status and media type.
api() { curl -sS -X "$1" "$admin$2" -w '\n%{http_code} %{content_type}\n' "${@:3}"; }

# await PATH TEXT waits until an answer contains the text.
await() { until [[ $(api GET "$1") == *"$2"* ]]; do sleep 0.05; done; }

# ids prints only the ids of a list.
ids() { sed -n 's/^{"id":"\([^"]*\)".*/\1/p'; }

# names makes the fields of an object of its lines, so that lines may be added.
names() { echo "{$(sort -u | sed 's/.*/"&":true/' | paste -sd, -)}"; }

# rows FORMAT FLAG... submits the output of printf as a file. It prints the jobs and their exact payloads.
rows() {
  printf -- "$1" | ${through:-cat} > input.csv
  local prefix id
  prefix=$(echo "${through:-} $*" | cksum | tr ' ' -)-
  wp submit -f input.csv --id-prefix "$prefix" --run-at 1h "${@:2}"
  wp jobs --prefix "$prefix" | tee list
  for id in $(ids < list); do printf 'payload '; api GET "/v1/jobs/$id/body"; done
}

# typescript FILE replaces the shell with a program that imports the TypeScript package.
typescript() {
  mkdir -p node_modules
  ln -sfn "$library/sources/client/typescript" node_modules/workpull
  cp "$1" main.mjs
  exec node main.mjs
}

# call METHOD ID JOBS makes a call with the scenario's client. client/driver_test.go describes the protocol.
# The field "error" is renamed, because here it is no message but the kind of the error.
call() {
  echo "{\"url\":\"http://127.0.0.1:$WORKPULL_INTAKE_PORT\",\"method\":\"$1\",\"id\":\"$2\",\"jobs\":[${3:-}]}" | case $scenario in
    go-client) "$library/program" client ;;
    python-client) python3 "$released/sources/client/testdata/driver.py" ;;
    typescript-client) typescript "$released/sources/client/testdata/driver.mjs" ;;
  esac | sed 's/"error":/"failure":/g' | tee out
  ! grep -q '"failure":' out
}

# flags PROGRAM prints the flags of each command in the program's help.
flags() {
  commands=$("$plugin/$1" __complete '' | grep -o '^[a-z-]\+')
  for command in $commands; do
    "$plugin/$1" "$command" --help | sed -nE "s/^ +(-[a-zA-Z], )?(--[a-z-]+).*/$command \2/p"
  done | names
}
