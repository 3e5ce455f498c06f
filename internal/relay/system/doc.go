// Package system implements packages relay and control on Linux: the relay process, its sockets, and
// their handover from one relay to the next.
//
// A relay has two unix sockets in a folder that only the node's user can enter. Its agent connects to
// the first. Over the second, its successor receives the listening sockets themselves, because new
// sockets would lose the connections that are queued on the old ones.
package system
