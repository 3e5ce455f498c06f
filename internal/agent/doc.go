// Package agent carries out the leader's orders on one node. It starts and stops children through a
// process table, and reports to the leader what happens to them.
//
// An order names a run of a child, by path and epoch. The code calls a run a life, and so does the API.
// The agent always compares the orders with what is running (see planChild), and never reacts to single
// messages. So a message that is lost, late or repeated only costs time.
//
// # Guarantees
//
//   - At most one life of each path runs on this node. A newer life starts when the older life has
//     ended.
//   - An agent starts each epoch at most once, except for restarts without a leader
//     (disconnected.go).
//   - A life that no order names is stopped, but only when the leader has sent all orders in this
//     session.
//   - Events are sent in order, and again in each session, until the leader acknowledges that they
//     are committed. The end of a life is reported even if the agent ends before that: the next
//     agent gets it from the table of processes.
//   - If an order is for a life that has ended here, or never ran here, the agent reports an exit.
//     So the leader never waits for an event that will not come.
//
// # Faults and their outcome
//
//   - The session or the leader is lost: the children keep running, and the orders stay. The agent dials
//     again, and then sends its list of children and all events that are not acknowledged.
//   - The leader does not read for SendTimeout, or sends nothing for Silence: the agent treats the
//     session as lost.
//   - An old leader sends orders: they are ignored, because their term and index are older than those
//     seen before.
//   - The leader refuses the node: the agent logs an error, and tries again every five seconds.
//   - The leader acknowledges nothing: with 65,536 events in the outbox, the agent starts nothing new.
//     It still stops children, and reports exits.
//   - The node stops: the agent announces that first, and then reports the exit of each child. A leader
//     that understands the announcement starts the children elsewhere one by one. Any other leader
//     starts them once the agent has sent Bye.
//   - The agent is killed: the next agent takes over the running children, and reports them again.
//
// # How it is tested
//
// planChild is tested with tables and random messages. Everything else is tested in testing/synctest
// bubbles, with simulated processes and sessions in memory.
package agent
