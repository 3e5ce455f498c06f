// Package tree holds the data that all other packages share: what a tree should be (Spec), what happens
// to it (Input, for example ChildEvent), what was decided (Decision), and what a node must do (Order).
// It decides nothing; package supervisor does.
//
// # Terms
//
//   - A life is one run of a child, from the decision to start it to its end. Its Epoch identifies it. A
//     restart by a disconnected node belongs to the same life.
//   - A batch is all the lives that one decision starts or stops. It has the epoch of that decision.
//   - A restart window holds the recent restarts of a child that still count against its restart limit.
//     The type Budget describes the limit and how much of it is used. Some names and stored sentences
//     call a restart that counts "charged".
//   - Cluster time is the time that the leader writes into the log. It stands still while there is no
//     leader.
//   - A supervisor that gives up escalates: it fails as a child of its own supervisor.
//
// # Errors
//
// Spec.Validate refuses an invalid tree, and names the path and the reason. It checks each tree that
// comes from outside, so all other code can assume that a spec is valid.
//
// # Stored and sent
//
// Nodes store these types and send them to each other. The names and the order of fields are a fixed
// format: a new field must have a tag with the level that it needs (docs/architecture.md, "Levels").
//
// # Tests
//
// The tests here check specs and single values. The scripts of package supervisor test how they behave
// in a tree.
package tree
