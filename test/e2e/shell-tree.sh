#!/usr/bin/env bash
# shell-tree.sh FOLDER [PROGRAM...]: writes the files of the image e2e-shell to a new FOLDER. They are Debian's
# sh, a few programs and the named ones, their shared libraries and the shell example's worker.
set -euo pipefail
umask 022
tree=${1:?usage: shell-tree.sh FOLDER [PROGRAM...]}
shift

mkdir "$tree"
install -d "$tree/app" "$tree/bin"
cp "$(dirname "$0")/../../examples/shell/worker.sh" "$tree/app" # with its mode, as a Dockerfile's COPY
chmod go=u-w "$tree/app/worker.sh"
install /bin/{sh,date,grep,sleep} /usr/bin/setsid "$tree/bin"
for program; do install "$(command -v "$program")" "$tree/bin"; done
ldd "$tree"/bin/* | grep -oP '/\S+(?= \(0x)' | sort -u | while read -r library; do
  install -D "$library" "$tree$library"
done
