// Package netns creates the namespaces of a container, and lets other processes of the node work inside a network
// namespace. It also writes the /etc/hosts and /etc/resolv.conf of a container. Package nodenet connects the namespaces.
//
// Only processes and open files hold the namespaces, so nothing is left of them when the node is killed.
package netns
