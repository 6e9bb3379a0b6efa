# Submits a job to the Producer "jobs" of its namespace every hour.
# To try it now:
#   kubectl create job report-1 --from=cronjob/report
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  schedule: "0 * * * *"
  timeZone: Etc/UTC
  startingDeadlineSeconds: 300
  jobTemplate:
    spec:
      # Keep this below the Producer's delivery.deduplicationWindow, which defaults to 5m.
      # A later retry could run the job again.
      activeDeadlineSeconds: 240
      template:
        spec:
          restartPolicy: Never
          nodeSelector: {kubernetes.io/os: linux}
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532  # remove this line on OpenShift, which assigns a user and refuses others
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: submit
              image: curlimages/curl:8.11.1
              command:
                - sh
                - -c
                # The deadline drops an unfinished job before the next one comes.
                - >-
                  exec curl --no-progress-meter --fail-with-body --max-time 30 --retry 3 --retry-connrefused
                  --header "Workpull-Id: $JOB_NAME"
                  --header "Workpull-Deadline: 50m"
                  --header "Content-Type: application/json"
                  --data-binary '{"name": "Ann"}'
                  http://jobs/v1/jobs
              env:
                # The name of the Kubernetes Job differs for each hour, and is the same in each retry.
                - name: JOB_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.labels['batch.kubernetes.io/job-name']
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
