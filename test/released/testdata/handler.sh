# An exec handler that does what worker.steps describes.
cat > body
case $(head -c 7 body) in
  fail) printf 'upstream failed:\n  connection refused\n' >&2; exit 1 ;;
  dead) echo 'no such user' >&2; exit 65 ;;
  snooze) exit 75 ;;
  hold) exec sleep 3600 ;;
esac
printf '%s ' "$WORKPULL_JOB_ID" "$WORKPULL_JOB_ATTEMPT" "$WORKPULL_JOB_CONTENT_TYPE" "$WORKPULL_JOB_HEADER_KIND"
cat body
