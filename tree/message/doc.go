// Package message stores texts for people as data: an id and its arguments. A message is rendered as a
// sentence only when somebody reads it.
//
// The replicated state records what was decided and refused, and all replicas must write the same bytes.
// If the state held finished sentences, no later build could correct their wording. So it holds
// messages, and each build has its own wording for them. The ids and the meaning of their arguments are
// a fixed format: once released, they never change.
//
//   - first.go has the wording of commit 042555e. At level 0 the state holds these sentences themselves,
//     so nobody may change them.
//   - today.go has the current wording, where it differs. Correct a text there.
//
// Add a new message to today.go only. As with any new decision, the core may use it only from a level
// that no release has yet.
package message
