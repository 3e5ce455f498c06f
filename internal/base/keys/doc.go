// Package keys creates and uses the keys of a cluster. It stores nothing.
//
//   - NodeKey is the identity of a node: a P-256 key that never leaves the node's data dir. The node
//     uses it to authenticate to other nodes and to open its envelope.
//   - StateKey encrypts the secret parts of the replicated state. The state holds this key only in
//     envelopes. An envelope is the state key encrypted to the public key of one node, so only that node
//     can open it.
//   - CA signs certificates. The caller decides their whole content; only the public key comes from the
//     applicant.
//   - The recovery code is the private half of one more key, for people to keep on paper.
//
// # Guarantees
//
//   - An envelope or sealed text that was modified cannot be opened. A sealed text also cannot be opened
//     under another name.
//   - The certificates of nodes and of the CA are valid at any time, whatever a clock says. Only
//     certificates for the API expire, because browsers and curl require that.
//   - A certificate for the API is never accepted as the certificate of a node.
//
// # Faults
//
// Invalid input causes an error that describes the problem, and never a panic. Errors never contain a
// key.
package keys
