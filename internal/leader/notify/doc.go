// Package notify posts a message when a critical problem begins, and another when it is resolved. It does the
// same for the warnings that have view.Problem.PostAfter, such as a lost node.
//
// A message is written to an outbox before it is posted, and is marked as sent afterwards. The leader's
// outbox is in the replicated state, so the next leader continues with it. No message is lost, and only
// a message that was in flight can arrive twice. If there is no leader, one of the remaining voters
// reports that, using an outbox on its own disk.
//
// The URL of a receiver is a secret. Errors name at most its host, and never quote the receiver's
// response.
package notify
