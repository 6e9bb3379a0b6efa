#!/usr/bin/env bash
# docker-build.sh FOLDER build -t NAME CONTEXT: stands in for `docker build`, and writes the image to the archive FOLDER/NAME.
# buildah runs the Dockerfile without a network. Its base image is replaced with this machine's Python, Node.js or Go.
set -euo pipefail
umask 022
[[ $# == 5 && "$2 $3" == 'build -t' ]] || { echo "usage: docker-build.sh FOLDER build -t NAME CONTEXT" >&2; exit 2; }
archive=$1/$4 name=$4 context=$5
base=$(awk '$1 == "FROM" { print $2; exit }' "$context/Dockerfile")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
tree=$scratch/tree
settings=(--env PATH=/usr/bin:/bin:/usr/local/go/bin)
mounts=()

buildah() { unshare --net buildah --root "$scratch/storage" --runroot "$scratch/run" --storage-driver vfs "$@"; }

# add PROGRAM PATH: puts a program and its shared libraries into the tree.
add() {
  install -D "$1" "$tree$2"
  ldd "$1" | grep -oP '/\S+(?= \(0x)' | while read -r library; do install -D "$library" "$tree$library"; done
}

case $base in
python:*)
  "$(dirname "$0")/python-tree.sh" "$tree"
  rm -rf "${tree:?}/app" "$tree"/usr/lib/python3*/EXTERNALLY-MANAGED
  python3 -m zipfile --extract /usr/share/python-wheels/pip-*.whl "$tree/usr/lib/python3/dist-packages"
  ;;
node:*)
  add "$(command -v node)" /usr/bin/node
  mkdir -p "$tree/usr/lib" "$tree/usr/share"
  cp -RL "$(dirname "$(realpath "$(command -v npm)")")/.." "$tree/usr/lib/npm"
  [ ! -d /usr/share/nodejs ] || cp -R /usr/share/nodejs "$tree/usr/share" # Debian's Node.js loads parts of itself from there
  for command in npm npx; do ln -s "../lib/npm/bin/$command-cli.js" "$tree/usr/bin/$command"; done
  # The packages come from the cache that the installation outside the image has filled.
  settings+=(--env npm_config_offline=true --env npm_config_cache=/cache --env "npm_config_registry=$(npm config get registry)")
  mounts=(--volume "$(npm config get cache):/cache")
  ;;
golang:*)
  install -D -m 644 {,"$tree"}/etc/ssl/certs/ca-certificates.crt
  settings+=(--env GOCACHE=/cache --env GOFLAGS=-trimpath) # with -trimpath, the packages that the tests have compiled are found
  mounts=(--volume "$(go env GOROOT):/usr/local/go:ro" --volume "$(go env GOCACHE):/cache")
  ;;
*)
  echo "the base image is $base; wanted python, node or golang" >&2
  exit 1
  ;;
esac
add /bin/sh /bin/sh
add /usr/bin/env /usr/bin/env
install -d -m 1777 "$tree/tmp"

container=$(buildah from scratch)
buildah copy --quiet "$container" "$tree" /
buildah config "${settings[@]}" "$container"
buildah commit --quiet --rm "$container" "$base"
buildah build --isolation chroot --pull-never "${mounts[@]}" --tag "$name" "$context"
buildah push --quiet "$name" "docker-archive:$scratch/image.tar:$name"
install -D -m 644 "$scratch/image.tar" "$archive"
