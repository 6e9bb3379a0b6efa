apiVersion: v2
name: workpull-crds
description: The Workpull CustomResourceDefinitions, in a separate chart so that helm upgrade updates them
type: application
version: 0.5.0
appVersion: v0.5.0
kubeVersion: ">=1.31.0-0"
home: https://github.com/workpull/operator
sources:
  - https://github.com/workpull/operator
annotations:
  artifacthub.io/license: Apache-2.0
