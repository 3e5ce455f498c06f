// Package exechelper is the process that sets the limits and the sandbox of a child, and then executes the
// child's program. Go's fork cannot set them, so such a child starts as the node's own binary, with Word as
// the first argument and a Plan as the second.
//
// The helper runs in the init function of this package. Initializing the rest of the binary would take longer
// than all other steps of a restart together. Go initializes a package as soon as its imports are initialized,
// and this package imports only os and what is initialized before os. It must not import strings, fmt, reflect
// or anything that uses them, such as golang.org/x/sys/unix and the landlock library.
//
// A minimal Go program starts in about half of the helper's time; the rest comes with the size of the binary. With a
// limit on as or data, the helper initializes the whole binary first, so that it needs little more memory to report a
// failure. That takes about three times as long.
//
// The keeper could avoid the helper by tracing the child until its exec, and setting the limits then. But a traced
// program gains no rights from its setuid bit or its file capabilities, and exec itself uses the limit on the stack.
//
// # Faults and their outcome
//
// A step fails: no further step runs, and init returns. The rest of the binary is initialized, and
// runner.MaybeExec gets the Failure from Finish, explains it and exits.
//
// # How it is tested
//
// The tests of package runner start real children. TestHelperRunsBeforeOtherPackages in package bench checks
// which packages are initialized before the helper.
package exechelper
