// Package outside finds out whether clients on the internet can reach a node's published ports, and whether its containers can
// reach the internet. It judges only by the machine's addresses and routes. doctor and apply show the results.
package outside
