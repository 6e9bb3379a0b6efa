version: "2"

run:
  timeout: 15m
  build-tags: [e2e]
  modules-download-mode: readonly

formatters:
  enable: [gofmt]
  exclusions:
    generated: lax

linters:
  default: none
  enable:
    - bodyclose
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - gocritic
    - govet
    - ineffassign
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unused
  settings:
    # Dependencies point one way: cmd → controllers → api, cmd → runtime →
    # workpull, queue → workpull, controllers → runtime/control. workpull knows
    # nothing of Kubernetes, controllers know nothing of GoAkt.
    depguard:
      rules:
        workpull:
          files: ["${base-path}/workpull/**"]
          deny:
            - pkg: k8s.io
              desc: workpull knows nothing of Kubernetes
            - pkg: sigs.k8s.io
              desc: workpull knows nothing of Kubernetes
            - pkg: github.com/workpull/operator/api
              desc: workpull knows nothing of Kubernetes
            - pkg: github.com/workpull/operator/controllers
              desc: dependencies point one way, cmd → runtime → workpull
            - pkg: github.com/workpull/operator/runtime
              desc: dependencies point one way, cmd → runtime → workpull
            - pkg: github.com/workpull/operator/cmd
              desc: dependencies point one way, cmd → runtime → workpull
        queueless:
          # Its tests may use the queues.
          files: ["${base-path}/workpull/**", "!$test"]
          deny:
            - pkg: github.com/workpull/operator/queue
              desc: queues know workpull by its contract, and not the other way round
        queue:
          files: ["${base-path}/queue/**"]
          deny:
            - pkg: k8s.io
              desc: queues know nothing of Kubernetes
            - pkg: sigs.k8s.io
              desc: queues know nothing of Kubernetes
            - pkg: github.com/workpull/operator/api
              desc: queues know nothing of Kubernetes
            - pkg: github.com/workpull/operator/controllers
              desc: dependencies point one way, queue → workpull
            - pkg: github.com/workpull/operator/runtime
              desc: dependencies point one way, queue → workpull
            - pkg: github.com/workpull/operator/cmd
              desc: dependencies point one way, queue → workpull
        core:
          # The pure state machines: no actor, no goroutine, no clock of
          # their own.
          files: ["${base-path}/workpull/internal/core/**"]
          deny:
            - pkg: github.com/tochemey/goakt
              desc: the core takes events and returns effects; package workpull owns the actors and the I/O
        runtime:
          files: ["${base-path}/runtime/**"]
          deny:
            - pkg: github.com/workpull/operator/controllers
              desc: what runs in pods does not know who made them
            - pkg: github.com/workpull/operator/api
              desc: pods get their settings by environment, not by reading objects
            - pkg: github.com/workpull/operator/cmd
              desc: dependencies point one way, cmd → runtime → workpull
        jobs:
          files: ["${base-path}/runtime/producer/internal/jobs/**"]
          deny:
            - pkg: net/http
              desc: the job service returns receipts and errors; package intake turns them into HTTP answers
            - pkg: github.com/workpull/operator/runtime/producer/internal/intake
              desc: dependencies point one way, intake → jobs
            - pkg: github.com/workpull/operator/runtime/producer/internal/httpserver
              desc: the job service knows nothing of HTTP
        control:
          # The operator links it; the source of a producer's pod is apart.
          files: ["${base-path}/runtime/control/**", "!${base-path}/runtime/internal/endpoint/**"]
          deny:
            - pkg: github.com/tochemey/goakt
              desc: the operator's protocol knows nothing of GoAkt; runtime/internal/endpoint does
            - pkg: github.com/workpull/operator/workpull
              desc: the operator's protocol knows nothing of GoAkt; runtime/internal/endpoint does
            - pkg: github.com/workpull/operator/runtime/internal/endpoint
              desc: the operator's protocol knows nothing of GoAkt
        job:
          # Clients import it.
          list-mode: strict
          files: ["${base-path}/job/**", "!$test"]
          allow:
            - $gostd
        client:
          list-mode: strict
          files: ["${base-path}/client/**", "${base-path}/internal/httpapi/**", "${base-path}/internal/jobid/**", "${base-path}/internal/joboption/**", "${base-path}/internal/jobtext/**", "!$test"]
          allow:
            - $gostd
            - github.com/workpull/operator/job
            - github.com/workpull/operator/internal/httpapi
            - github.com/workpull/operator/internal/jobid
            - github.com/workpull/operator/internal/joboption
            - github.com/workpull/operator/internal/jobtext
            - github.com/workpull/operator/internal/sleep
        relay:
          files: ["${base-path}/relay/**"]
          deny:
            - pkg: k8s.io
              desc: the relay knows nothing of Kubernetes
            - pkg: sigs.k8s.io
              desc: the relay knows nothing of Kubernetes
            - pkg: github.com/workpull/operator/api
              desc: the relay knows nothing of Kubernetes
            - pkg: github.com/workpull/operator/controllers
              desc: the relay knows nothing of Kubernetes
            - pkg: github.com/tochemey/goakt
              desc: the relay reaches a producer only over HTTP
            - pkg: github.com/workpull/operator/queue
              desc: the relay reaches a producer only over HTTP
            - pkg: github.com/workpull/operator/workpull
              desc: the relay reaches a producer only over HTTP
        podenv:
          # Both sides import it, so that it must bring nothing along.
          files: ["${base-path}/internal/podenv/**"]
          deny:
            - pkg: github.com
              desc: podenv is constants only
            - pkg: k8s.io
              desc: podenv is constants only
        controllers:
          list-mode: lax
          files: ["${base-path}/controllers/**"]
          allow:
            - github.com/workpull/operator/internal/podenv
            - github.com/workpull/operator/runtime/control
          deny:
            - pkg: github.com/tochemey/goakt
              desc: controllers know nothing of GoAkt
            - pkg: github.com/workpull/operator/workpull
              desc: controllers know nothing of GoAkt
            - pkg: github.com/workpull/operator/queue
              desc: controllers know nothing of GoAkt
            - pkg: github.com/workpull/operator/runtime
              desc: only internal/podenv and runtime/control
            - pkg: github.com/workpull/operator/cmd
              desc: dependencies point one way, cmd → controllers → api
        operator:
          list-mode: lax
          files: ["${base-path}/cmd/operator/**"]
          allow:
            - github.com/workpull/operator/internal/podenv
            - github.com/workpull/operator/runtime/control
          deny:
            - pkg: github.com/tochemey/goakt
              desc: the manager does not know GoAkt
            - pkg: github.com/workpull/operator/workpull
              desc: the manager does not know GoAkt
            - pkg: github.com/workpull/operator/queue
              desc: the manager does not know GoAkt
            - pkg: github.com/workpull/operator/runtime
              desc: only internal/podenv and runtime/control
        api:
          list-mode: strict
          files: ["${base-path}/api/**", "!$test"]
          allow:
            - $gostd
            - k8s.io/api
            - k8s.io/apimachinery
            - sigs.k8s.io/controller-runtime/pkg/scheme
    errorlint:
      errorf: true
    forbidigo:
      forbid:
        - pattern: ^(require|assert)\.(Eventually|EventuallyWithT|Never)f?$
          msg: use internal/testing/await, which has one bound for all tests and shows the last error
        - pattern: ^reflect\.NewAt$|\.Unsafe(Pointer|Addr)$
          msg: only internal/goaktcompat reaches private fields
    gocritic:
      disabled-checks: [exitAfterDefer, ifElseChain, singleCaseSwitch]
    # make vet runs the others.
    govet:
      disable-all: true
      enable: [nilness]
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: error-naming
        - name: error-strings
        - name: errorf
        - name: exported
        - name: indent-error-flow
        - name: package-comments
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: unreachable-code
        - name: var-declaration
  exclusions:
    generated: lax
    rules:
      # Closing what was only read, or removing what is temporary, can say
      # nothing that matters.
      - linters: [errcheck]
        source: "defer .*(Close|Remove|RemoveAll)\\("
      # That a channel of errors is closed can be all that one waits for.
      - linters: [errcheck]
        source: "case <-"
      - linters: [errcheck]
        source: "fmt\\.Fprint"
      - path: internal/goaktcompat/
        linters: [forbidigo]
        text: reaches private fields
      - path: _test\.go
        linters: [revive]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
