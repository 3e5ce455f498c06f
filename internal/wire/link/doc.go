// Package link defines the messages between the agent of a node and the leader, and their encoding.
//
// Each node has one session, with the leader. The agent first sends which children it has, and then
// events. The leader sends orders: the first Down of a session is Full and has all orders of the node,
// and later messages have only the changes. Both sides compare whole states, so a repeated message does
// no harm.
//
// # Faults and their outcome
//
//   - A session is lost: no data is lost with it. The agent resends events until they are acknowledged
//     as committed, and the leader recognizes duplicates by their epoch.
//   - A leader was replaced and does not know it yet: the agent ignores each Down whose term and index
//     are older than the newest that it has seen.
//   - A message is longer than MaxFrame, or cannot be decoded: the session ends.
//
// # How it is tested
//
// Messages with all fields set are sent and compared. Other tests use truncated and random messages.
package link
