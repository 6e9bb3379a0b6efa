#!/usr/bin/env bash
# Prints the folders whose tests `make quick` runs. For each file that differs from a commit, that
# is the nearest folder at or above it that has Go tests. Tests that need a build tag do not count.
#
# Usage, in the root of the clone: changed-packages.sh COMMIT
set -euo pipefail

changed=$(git diff --name-only --no-renames "$1" -- && git ls-files --others --exclude-standard)
printf '%s\n' "$changed" | sed -nE 's|/testdata/.*|/|; s|/[^/]*$||p' | sort -u | while read -r folder; do
  until [ "$folder" = . ] || compgen -G "$folder/*_test.go" >/dev/null; do
    folder=$(dirname "$folder")
  done
  [ "$folder" = . ] || go -C "$folder" list -e -f "{{if or .TestGoFiles .XTestGoFiles}}$folder{{end}}"
done | sort -u
