// Package record is the replicated record of a mirrored volume, and the rules by which it changes. It is pure.
//
// The record decides which of the two copies may be used. It keeps two invariants (P29). If the standby is InSync and its
// disk is up to date, it has every confirmed write. If it is Behind, the home has them. Four rules keep them:
//
//   - The home confirms a write without the standby only after its Drop is committed.
//   - The home updates the standby's disk only after its CatchUp is committed.
//   - The standby attaches its disk or connects only after its Rejoin is committed.
//   - A node reads Version before it looks at its device, and its change is refused if Version has changed since.
//
// Package steps has the nodes' side of these rules, and a model that checks both sides together.
package record
