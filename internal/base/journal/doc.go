// Package journal writes the log of a node to stderr. If stderr is the systemd journal, each line begins
// with its priority, such as <4>, so that `journalctl -p warning` finds it. Such a line has no
// timestamp, because the journal adds one. Everywhere else a line has a timestamp and no priority.
//
// # Faults and their outcome
//
//   - JOURNAL_STREAM is inherited, but stderr is a file or a pipe: this is detected, because the
//     variable names the device and inode of the journal.
//   - A text has several lines or control characters, or is too long for one line of the journal: each
//     part gets the priority.
//   - The program panics: the Go runtime writes the text, so it gets the unit's default priority, info.
//     The keeper then reports that the agent has exited.
//
// # How it is tested
//
// The tests use buffers and sockets in place of stderr. A node under systemd is tested in
// internal/cli.
package journal
