// Package route decides for a relay which instance a connection tries next, and from which runs of an
// exclusive child its clients may still receive data. It is pure.
//
// # Guarantees
//
//   - Enter never admits a run of an exclusive child after a route or a gate has named a later run.
//   - Enter never admits a run while a connection that it admitted to another run of that child is still
//     open.
//   - Next offers every instance, whatever that instance answered before: information about other nodes
//     is only a hint.
package route
