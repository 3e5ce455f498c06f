// Package workload gives a cluster work that shows whether it keeps its promises: trees of witnesses,
// clients that record their requests and the responses, and subscribers of the event stream.
//
// # What clients do
//
// A client has one operation open at a time, on any node. Values are unique. After an operation with an
// unknown outcome, the client continues under a new process number. A register is a tree whose only
// child waits for a node that does not exist, so it starts no process. The register's value is a
// duration in the tree file.
//
// In a workload with volumes, an operator also moves their children, drains nodes and applies new files. These requests are
// not recorded, because the witnesses report their effects.
//
// # Outcomes
//
// "ok" is a successful response. "fail" is a response that says that nothing was done, or a connection
// that was never made. Everything else is "info": the operation may take effect at any later time. Each
// operation is sent under a unique name, so the log shows whether it took effect.
package workload
