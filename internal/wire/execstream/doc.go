// Package execstream carries the input, the output and the exit code of a command over one connection. It is the
// protocol of `selfware-node exec`: the child's node calls Serve, and the command line uses a Client.
//
// Each frame has one byte for its type, the length of its data in four bytes (big-endian), and the data.
// docs/reference/programs.md lists the types.
//
// # Guarantees
//
//   - All bytes arrive unchanged and in order. The exit code arrives after all output.
//   - Neither side buffers without a limit. A client that does not read its output blocks the command, and a
//     command that does not read its input blocks the client's input.
//   - The node always reads its connection, because the client may send only inputWindow frames of input that the
//     command has not taken. So signals, window sizes and the end of the connection never wait behind input.
//
// # Faults and their outcome
//
//   - The connection ends, or the client breaks the protocol: the command is killed.
//   - One side receives nothing for maxSilence: it closes the connection.
package execstream
