// Package system puts packages relay and control on Linux: the process of a relay, its sockets, and their way
// from one relay to the next.
//
// A relay has two unix sockets in a folder that only the node's user can enter. At one its agent connects. At the
// other its successor gets the very sockets that it listens on: a second socket would lose what the first has queued.
package system
