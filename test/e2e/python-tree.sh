#!/usr/bin/env bash
# python-tree.sh FOLDER: writes the files of the image e2e-python to a new FOLDER. They are Debian's
# Python, its shared libraries, its standard library, the package workpull and the workers of two examples. There is no shell.
set -euo pipefail
umask 022
tree=${1:?usage: python-tree.sh FOLDER}
python=/usr/bin/python3 # the one in PATH may be a wrapper
stdlib=$($python -I -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')

mkdir "$tree"
install -D -m 644 "$(dirname "$0")/../../examples/python/worker.py" "$tree/app/worker.py"
install -D -m 644 "$(dirname "$0")/../../examples/pull/worker.py" "$tree/app/pull.py"
install -D -m 644 -t "$tree/app/workpull" "$(dirname "$0")"/../../client/python/workpull/*.py
install -D $python "$tree$python"
tar -C / -c --exclude={__pycache__,'config-*',sitecustomize.py,test,distutils,ensurepip,idlelib,lib2to3,pydoc_data,tkinter,'_tkinter*'} \
  "${stdlib#/}" | tar -C "$tree" -x
ldd $python "$tree$stdlib"/lib-dynload/*.so | grep -oP '/\S+(?= \(0x)' | sort -u | while read -r library; do
  install -D "$library" "$tree$library"
done

# Debian's bytecode is valid only with the times of its sources, which an image drops. Without
# bytecode, each start of a container compiles the modules that it imports.
PYTHONHASHSEED=0 $python -m compileall -q --invalidation-mode unchecked-hash -s "$tree" -p / "$tree$stdlib" "$tree/app/workpull"
