apiVersion: v2
name: workpull
description: The Workpull operator, which runs job queues (Producers) and autoscaling pools of workers (WorkerPools)
type: application
version: 0.7.0-dev
appVersion: v0.7.0-dev
kubeVersion: ">=1.31.0-0"
home: https://github.com/workpull/operator
sources:
  - https://github.com/workpull/operator
keywords: [queue, workers, operator, autoscaling]
annotations:
  artifacthub.io/license: Apache-2.0
