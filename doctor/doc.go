// Package doctor checks what a cluster needs from its machines and its network, and says how to fix
// problems.
//
// Each node checks its own machine (Machine) and probes the ports of the other nodes (Prober). The
// result is its Report. The caller gets the reports of all nodes concurrently (Collect) and compares
// them (Compare), to find blocked ports, clock skew, different versions and cloned machines. Nodes that
// have what images need also start a container. This needs no leader and leaves nothing behind.
package doctor
