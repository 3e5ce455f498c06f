// Package lint checks the project's rules for the structure of its code.
// It runs as a test, over the source of the whole module.
//
// # Rules
//
//   - layers: which of our packages may import which, and which may import a
//     third-party module. A package that is not listed is an error.
//   - purity: tree, supervisor/core, placement and fsm use no clock,
//     randomness, goroutine, channel or I/O, and do not depend on the order of a map.
//     A range over a map whose order does not matter says so in a comment on
//     its line or the line above: "// order-free: why".
//   - documents: each package has a doc.go, each exported name a comment, no
//     comment leaves work for later, and no test sleeps real time.
//   - style: the header of an if or switch does no work, and property tests have a fixed seed.
//   - old rules: in fsm and supervisor/core, only the files old_rules*.go know what
//     earlier levels did, and other files lead there through one form of if.
//   - optional interfaces: an interface of ours in a type assertion has a name
//     and a compile-time check.
//   - states: a field with a type such as tree.Phase is set and compared with constants,
//     not with string literals.
//   - signatures: the functions of the packages for users name no internal type.
//   - manual: each Go name that the pages about the Go library show is exported by a public package.
//
// # Guarantees
//
// The rules for layers and purity do not apply to test files.
// Layers and clocks are read from the source, so build tags hide nothing. The
// check of map order needs types, so the packages must compile.
//
// # Faults
//
// A file that does not parse, an unknown package and a range over an unknown type
// are reported as findings.
//
// # Tests
//
// Each check is tested with small samples that it must refuse or accept, and then
// runs on the module.
package lint
