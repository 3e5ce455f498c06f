// Package lostnode arranges a list of problems for people, so that a lost node comes before its consequences. The API and
// the alerts keep the order of package view.
//
// # Guarantees
//
//   - Each problem is in exactly one group, and keeps its severity.
//   - A problem is a consequence only if its field CausedBy names a problem in the list.
//
// # Tests
//
// The tests are in package view, so that they use real problems: see view/testdata/consequences.txt.
package lostnode
