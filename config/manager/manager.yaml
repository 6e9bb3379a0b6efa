apiVersion: v1
kind: Namespace
metadata:
  name: workpull-system
  labels:
    app.kubernetes.io/name: workpull
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: workpull-operator
  namespace: workpull-system
  labels:
    app.kubernetes.io/name: workpull
    app.kubernetes.io/component: operator
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: workpull
      app.kubernetes.io/component: operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: workpull
        app.kubernetes.io/component: operator
      annotations:
        kubectl.kubernetes.io/default-container: operator
    spec:
      serviceAccountName: workpull-operator
      terminationGracePeriodSeconds: 10
      nodeSelector:
        kubernetes.io/os: linux
      tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                matchLabelKeys: [pod-template-hash]
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: workpull, app.kubernetes.io/component: operator}
      # The spread is only preferred, so that the pods also start on one node or in a full cluster. Pods of an older
      # template do not count, because a rollout is about to remove them.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels: {app.kubernetes.io/name: workpull, app.kubernetes.io/component: operator}
      securityContext:
        # The user is the image's, or the one that the platform assigns.
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: workpull/operator
          imagePullPolicy: IfNotPresent
          args:
            - --leader-elect=true
            - --health-probe-bind-address=:8081
            - --metrics-bind-address=:8080
            - --producer-image=$(WORKPULL_IMAGE)
            - --image-pull-policy=IfNotPresent
          env:
            # The stock image of Producers without a template. It is an
            # environment variable, so that `images` in config/default can
            # change it.
            - name: WORKPULL_IMAGE
              value: workpull/workpull
            # The two replicas elect a leader, whatever a patch does to the arguments.
            # Remove this variable only together with the second replica.
            - name: REQUIRE_LEADER_ELECTION
              value: "true"
          ports:
            - name: metrics
              containerPort: 8080
            - name: health
              containerPort: 8081
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 20
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
          resources:
            requests:
              cpu: 10m
              memory: 64Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
---
apiVersion: v1
kind: Service
metadata:
  name: workpull-operator-metrics
  namespace: workpull-system
  labels:
    app.kubernetes.io/name: workpull
    app.kubernetes.io/component: operator
spec:
  selector:
    app.kubernetes.io/name: workpull
    app.kubernetes.io/component: operator
  ports:
    - name: metrics
      port: 8080
      targetPort: metrics
