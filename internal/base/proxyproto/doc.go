// Package proxyproto writes the header of version 2 of the PROXY protocol, for the relay and for health
// checks. It reads both versions, for sites and the API behind a load balancer.
package proxyproto
