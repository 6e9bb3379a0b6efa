#!/usr/bin/env bash
# Copies programs of conda-forge's packages into a folder. The programs must need no other file of their packages.
# Usage: conda-programs.sh CONDA 'PACKAGE...' FOLDER PROGRAM...
set -euo pipefail
conda=$1 folder=$3
read -ra packages <<<"$2"
shift 3

mkdir -p "$folder"
scratch=$(mktemp -d "$folder/.conda-XXXXXX")
trap 'rm -rf "$scratch"' EXIT
if ! "$conda" create --yes --quiet --prefix "$scratch/env" --override-channels --channel conda-forge "${packages[@]}" >&2; then
  echo "conda-forge did not deliver ${packages[*]}: building from source" >&2
  exit 1
fi
# A copy, because conda's hard links make mv fail if another make has put the same file there.
for program; do
  cp "$scratch/env/bin/$program" "$scratch/"
  mv -f "$scratch/$program" "$folder/"
done
