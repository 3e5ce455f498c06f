// Package cli is all of selfware in one binary: the node, the commands that inspect and change a
// cluster, and `dev`, which runs three nodes on one machine. This package has only flags and wiring; the
// packages node, api and spec do the work. All commands are listed in app.go, and each command or family
// of commands has a file cmd_NAME.go. help.go groups the commands, examples.go has their examples, and
// hints.go has advice for people who type the commands of other tools.
//
//   - A command talks to the node given by --data or --api, or else by SELFWARE_DATA or SELFWARE_API.
//     Without these it uses the node in /var/lib/selfware if the user has access to that data dir, and
//     otherwise any node of the cluster that the user last logged in to.
//   - Exit codes: 0 done; 1 refused, failed or uncertain; 2 wrong command line. Errors go to stderr as
//     "selfware-node: cannot X: why". If a command may or may not have been carried out, the error says
//     so.
//   - Flags work before and after arguments (reorderArgs). No flag is silently ignored.
//   - On SIGINT or SIGTERM a running node first stops its children and then disconnects from the other
//     nodes. A second Ctrl-C makes it exit at once, and the kernel kills its children. SIGHUP stops a
//     node that has a terminal, unless nohup started it; other nodes ignore SIGHUP. See signalHandler.
//   - If the node cannot be reached, the error says where it was expected and how to start it.
//
// On macOS, or with the build tag clientonly, the binary is only a client. client_only.go then replaces the
// files local_*.go and the commands in node_roles.go, which need a node on this machine.
//
// Subpackages: show prints the answers of the API; knock checks that a cluster can be joined before a
// data dir is written; dev runs several nodes as processes; recovery and replay read the data dirs of
// stopped nodes.
//
// The tests have tables of command lines for reorderArgs, run the built binary to check exit codes and
// messages, and compare the printed output with golden files.
package cli
