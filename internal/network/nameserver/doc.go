// Package nameserver answers the DNS queries of containers. It knows the names of their trees, and passes all other queries
// to the name servers that the machine uses at that moment. The source address of a query identifies its container.
//
// It keeps no answers. If none of the machine's servers answers, or too many queries wait for them, the client gets SERVFAIL.
package nameserver
