apiVersion: v2
name: workpull-crds
description: The Workpull CustomResourceDefinitions, in a separate chart so that helm upgrade updates them
type: application
version: 0.7.0-dev
appVersion: v0.7.0-dev
kubeVersion: ">=1.31.0-0"
home: https://github.com/workpull/operator
sources:
  - https://github.com/workpull/operator
annotations:
  artifacthub.io/license: Apache-2.0
