// Package judge passes or fails the updates of trees with URLs, by what their sites answer. It runs on every node, and acts
// only while its node leads. It reads the state, asks the relays and submits the verdicts; package verdict decides.
//
// The log has the site.Baseline of an update, and each updated worker waits for a tree.PassUpdate.
//
// # Faults and their outcome
//
//   - A node does not answer: its requests are counted when it answers again.
//   - The leader's relay does not answer: no worker passes, and the update fails at its deadline. If that is so before the
//     update, the update does not wait.
//   - The leader changes: the next leader collects new evidence against the stored baseline. Without a stored baseline, as
//     in a rollback, it takes the site as it finds it.
package judge
