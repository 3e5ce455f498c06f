// Package frozen compares what a release has promised with what this build has: lines of
// which none may go (Missing), and documents that describe data (Broken). The lists are in
// testdata/COMMIT beside the tests that read them, where COMMIT is that of the release. They
// never change; a new release gets lists of its own. A build of the release wrote them all:
//
//   - api: /openapi.json
//   - spec: `selfware-node schema`, and tree files with what was read in them
//   - cmd/selfware-node: commandLines of the test beside the list, and exit codes
//   - metrics: metricLines of the test beside the list (version 0.1 has no metrics)
//   - tree/message: the ids of stored messages, since version 0.3
//   - node: data dirs of version 0.1
//   - internal/test/compat: data dirs and a saved state of version 0.2; a data dir, a store, a backup and
//     exported volumes of version 0.3; three nodes of version 0.4 with certificates, backups of
//     volumes and a mirror; nodes of versions 0.5 to 0.7 with a Compose project; and the fields of --json
//   - fsm, in testdata/level0 to level6: logs with the state after each entry
//
// Package api below this one does the same for exported names.
package frozen
