// Package priority gives the keeper and the agent precedence over the children of their node, and keeps the agent's
// bulk work from using that precedence.
//
// Linux has a priority for each thread, and a new thread inherits it. Go moves goroutines between threads, so all
// threads of a process are raised. Bulk work does not get threads with a lower priority: on an overloaded machine such a
// thread can wait a second for a processor, and the garbage collector would stop all other threads until it has run.
// Instead, bulk work rests between its steps, so that it uses about as much processor time as an ordinary process gets.
//
// A process that has not been raised, such as a program that embeds a node, never rests.
package priority
