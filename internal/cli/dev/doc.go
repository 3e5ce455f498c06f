// Package dev runs a cluster of several nodes on one machine, to try selfware out. Each node is
// a process with its own loopback address. dev applies a tree, prints what happens, and
// suggests what to kill next.
//
//   - Nothing is left behind. At the end the nodes are asked to stop, and are killed if they do not.
//     Processes that they leave behind are killed too, and a data dir that dev created is removed. If
//     dev itself is killed, the kernel sends its nodes SIGTERM. That signal is tied to the thread that
//     forked them, so a single locked thread starts all nodes.
//   - No event is missing or printed twice. dev follows all nodes at once and compares the positions in
//     the log, so the loss of a node hides nothing.
//   - If addresses are in use, dev takes the next free block (127.0.1.11 and so on). If an existing data
//     dir determines the addresses, the error says which process uses them.
//   - If a node does not start, all others are stopped, and the error contains the end of its log. A
//     node that exits later is restarted after a delay, unless Config.NoRestart is set.
//
// Whole clusters are tested in internal/test/e2e.
package dev
