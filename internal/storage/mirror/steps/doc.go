// Package steps decides what a node does next about a mirrored volume. It is pure. It also has the messages between a
// node and the leader.
//
// Next compares the record of a mirror with the state of the node's DRBD device. The caller reads the record first and
// the device afterwards. It runs the commands of a Step only if the step's change has been committed.
//
// # Rules
//
//  1. Every write is synchronous, and DRBD never receives a flush. Package drbd keeps this rule.
//  2. A home that loses its standby freezes. It disconnects, and resumes only after its Drop is committed.
//  3. The home holds back a catch-up until its CatchUp is committed. It proposes Add only while it is connected and both
//     disks are up to date.
//  4. The standby proposes Offer only while it is disconnected and its disk is up to date. A home that has restarted
//     does not trust its own disk while the standby may have newer data.
//  5. A standby whose disk has failed does not freeze the home. So the home drops it, and the standby proposes Rejoin
//     before it attaches the disk again.
//  6. A replaced home gives up. Its processes are killed before its frozen writes are released.
//  7. After a split brain, the primary device overwrites the other one. If DRBD does not know which blocks differ, it
//     refuses that, and the standby receives all data again.
//
// The model in this package's tests checks rules 2 to 7 for every order of a few faults, and finds a seeded bug for each.
// It also checks that an operator can promote any complete copy whose peer is lost.
package steps
