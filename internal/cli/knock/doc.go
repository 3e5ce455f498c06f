// Package knock probes a cluster before anything is written for a new node. It checks that a node
// answers at the address, that it belongs to the token's cluster, and that it has the same key.
//
// Errors that another attempt cannot fix (another program on the port, another cluster, key or
// version) are reported at once. If nobody answers, if the name does not resolve yet, or if the
// node is still starting, the package tries again for as long as the caller is willing to wait.
//
// The tests use a real mux with the right token and wrong ones, a server that is not selfware,
// and a port that opens late.
package knock
