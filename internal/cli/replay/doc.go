// Package replay implements `selfware-node replay`: it runs the log of a stopped node through
// the real state machine again, to show what was decided, or what would have been decided with
// other restart policies.
//
// The data dir is not changed. Its store is copied, under a lock that prevents the node from
// starting meanwhile; the store of a running node is refused. The decisions are computed again,
// not read. The checksums in the log are compared as well, so a state that differs from the
// cluster's is an error, not a wrong result.
//
// # Another policy
//
// A second state machine gets the same entries, but with the policies of the other file:
// strategies, restart policies, restart types, max_restarts, move_after, exit rules,
// significant, auto_shutdown and on_exhausted. Other differences between the files, such as
// programs and placement, are not tried but listed.
//
// The decisions are compared child by child. After the first difference, the child is no longer
// compared, nor is anything below a supervisor that gives up: what happened to them later
// followed from orders that they would not have received, or not at that time.
//
// The tests replay a store that was written by the real one, compare the output with golden
// files, and check that the data dir is unchanged, byte for byte.
package replay
