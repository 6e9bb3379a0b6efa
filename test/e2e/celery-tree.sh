#!/usr/bin/env bash
# celery-tree.sh FOLDER PREFIX: writes the files of the image e2e-celery to a new FOLDER. They are those of e2e-python,
# the packages of the conda environment PREFIX, and examples/celery.
set -euo pipefail
umask 022
tree=${1:?usage: celery-tree.sh FOLDER PREFIX} prefix=${2:?usage: celery-tree.sh FOLDER PREFIX}
here=$(dirname "$0")

"$here/python-tree.sh" "$tree"
packages=$tree$(/usr/bin/python3 -I -c 'import site; print(site.getsitepackages()[0])')
mkdir -p "$packages"
tar -C "$prefix"/lib/python3.11/site-packages -c --exclude={__pycache__,'pip*','setuptools*','wheel*','*.pth'} . | tar -C "$packages" -x
mv "$tree/app/workpull" "$packages"
install -D -m 644 -t "$packages/workpull/celery" "$here"/../../client/python/workpull/celery/*.py
install -m 644 "$here/../../examples/celery/proj.py" "$tree/app/proj.py"
printf '#!/usr/bin/python3\nfrom celery.__main__ import main\nmain()\n' | install -m 755 /dev/stdin "$tree/usr/bin/celery"
PYTHONHASHSEED=0 /usr/bin/python3 -m compileall -q -f --invalidation-mode unchecked-hash -s "$tree" -p / "$packages"
