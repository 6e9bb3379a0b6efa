FROM alpine:3.22
WORKDIR /app
COPY worker.sh .
USER 65532
# There is no CMD. The pool's handler.exec.command names the program.
