# kubectl apply -k config/default
#
# To use other image names or tags, run `kustomize edit set image` here, or set
# `images` in a kustomization that has this folder as a resource. That one also
# needs a copy of images.yaml in its `configurations`, because the stock producer
# image (workpull/workpull) is named in an environment variable. The image of
# relays follows it: PREFIX/workpull:TAG gives PREFIX/relay:TAG. For another one,
# add --relay-image to the operator's arguments.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../crd
  - ../rbac
  - ../manager
configurations:
  - images.yaml
images:
  - name: workpull/operator
    newName: workpull/operator
    newTag: v0.7.0-dev
  - name: workpull/workpull
    newName: workpull/workpull
    newTag: v0.7.0-dev
