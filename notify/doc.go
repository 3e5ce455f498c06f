// Package notify posts a message when a problem to act on begins, and when it ends.
//
// A message is written to an outbox before it is posted, and marked there afterwards. The leader's outbox is
// in the replicated state, so the next leader goes on with it: nothing is lost, and only a message that was
// under way may come twice. That there is no leader is told by one of the voters that are left, from an
// outbox on its disk.
//
// The URL of a receiver is a secret. Errors name at most its host, and nothing that it has answered.
package notify
