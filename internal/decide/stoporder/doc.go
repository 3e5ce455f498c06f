// Package stoporder decides when a stopping node stops each of its children. It needs only the node's last orders, so it
// works without a leader and on a worker node.
//
// A child waits for the children of the same node that start after it. It stops waiting after a third of the node's time,
// so that a database keeps most of that time whatever its clients do. An each_node instance also waits for the other
// children, since they may use it. A child with a lease waits for nothing once a renewal has failed, because it will be
// killed within seconds. If there is time to spare, a child also waits for the children that use it (users.go).
package stoporder
