// Package dev runs a cluster of several nodes on one machine, to try selfware out. Each node is
// a process with its own loopback address. dev applies a tree, prints what happens, and
// suggests what to kill next.
//
//   - Nothing is left behind: at the end the nodes are asked to stop, and killed if they do
//     not; what they left is killed, too; and a data dir that dev created is removed. If dev
//     itself is killed, the kernel tells its nodes to stop. This depends on the thread that
//     forked them, so a single locked thread starts all of them.
//   - No event is missing or printed twice: dev follows all nodes at once and compares the
//     positions in the log, so the loss of a node hides nothing.
//   - If addresses are in use, dev takes the next free block (127.0.1.11 and so on). If an
//     existing data dir determines the addresses, the error says which process uses them.
//   - If a node does not start, all others are stopped, and the error contains the end of its
//     log. A node that ends later is restarted after a pause, unless the user does not want
//     that.
//
// Whole clusters are tested in internal/test/e2e.
package dev
