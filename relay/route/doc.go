// Package route decides for a relay which instance a connection tries next, and which runs of an exclusive
// child its clients may still hear. It is pure.
//
// # Guarantees
//
//   - Enter never admits a run of an exclusive child after a later one was named, by a route or by a gate.
//   - It never admits a run while a connection that it has admitted to another run of that child has not left.
//   - Next offers every instance, whatever it has answered before: what is known of others is a hint.
package route
