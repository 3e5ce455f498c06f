// Package lostnode arranges a list of problems for people, so that a lost node comes before its consequences. The API and
// the alerts keep the order of package view.
//
// # Guarantees
//
//   - Each problem is in exactly one group, and keeps its severity.
//   - A problem is a consequence only if it names the node, or something that is down because of the node.
//
// # Limits
//
// The API does not say which problem causes which, and the list may come from an older node. So this package reads the
// text of the causes. A problem whose cause it does not recognize stands alone.
//
// # Tests
//
// The tests are in package view, so that they use the real text: see view/testdata/consequences.txt.
package lostnode
