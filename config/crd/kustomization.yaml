apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - bases/workpull.dev_producers.yaml
  - bases/workpull.dev_workerbudgets.yaml
  - bases/workpull.dev_workerpools.yaml
