// Package released checks that what worked with a release still works, also when its programs are mixed with today's.
//
//	make test-released                                   # the newest release and the working tree
//	make test-released CURRENT=main  # the newest release and a commit
//	make test-released RUN=/files                        # one scenario
//
// It builds both sides, and runs them as processes on 127.0.0.1. It needs the git history, bash, curl, Python and Node.js.
// The operator, and the plug-in's commands that need a cluster, are left to the upgrade test in test/e2e.
//
// A scenario first runs with the release alone. It then runs with each combination of its parts replaced by today's,
// and each step must give the same exit status and stdout. JSON may gain fields. Of times, measurements and
// messages for people, only the type is compared.
// The table accepted has the differences that are intended. The changelog names each.
//
// Another test sends other work under a known id, which must fail as soon as either side is upgraded.
//
// To add a case, add a line to a file testdata/*.steps. Each line is a command of bash, with the functions
// of testdata/functions.sh. Its first character says what the release must do, so that a mistyped step cannot pass:
//
//	wp jobs             succeeds
//	! wp result none    fails, and so must today's programs
//	? rows 'a,,b\n'     is compared only if the release succeeds, because an input that it refuses may be accepted later
//
// No other step may depend on the jobs of a step with "?".
//
// This package is the operator's own, and is not meant for other programs.
package released
