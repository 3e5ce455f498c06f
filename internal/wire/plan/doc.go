// Package plan has the messages between the leader and the store of a node. The leader sends a Plan, which is the
// whole desired state of the store. The store answers with a Report of what it has. Neither is in the log.
package plan
