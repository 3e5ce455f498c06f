// Package reaper is the parent of a health check, a hook or an exec command that runs inside the container of a child.
//
// Linux gives an orphan to process 1 of its container, unless one of its ancestors in that container is a subreaper.
// Process 1 is usually the child's program, which expects no orphans: PostgreSQL takes a killed orphan for a crashed
// server process, and other programs collect zombies. So the container runtime starts the node's own binary, which becomes
// a subreaper and then starts the command.
//
// Like package exechelper, the reaper runs in an init function, before most of the binary is initialized. This package must
// not import strings, fmt, reflect or anything that uses them.
//
// # Guarantees
//
//   - When the command exits, the reaper kills and reaps its remaining processes. It then exits as the command did.
//   - The command leads a session, has the terminal if there is one, and receives the signals that the reaper receives.
//   - The reaper's command line does not contain the command, so a check such as `pgrep -f worker` does not find it.
//
// # Faults and their outcome
//
//   - The command cannot start: the reaper writes the reason to StatusFD, or to the terminal.
//   - The command must be killed: the keeper kills all its processes except the reaper (internal/process/keeper/reaper.go).
//   - The command exits and leaves a process that its user may not kill, as with `sudo -b`: process 1 inherits that
//     process, and the keeper kills it.
//
// # How it is tested
//
// The tests of package runner run commands in real containers, whose process 1 reaps nothing.
package reaper
