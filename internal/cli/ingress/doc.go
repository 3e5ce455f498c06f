// Package ingress has the commands for the network of children: ports, urls, network, connect and forward.
package ingress
