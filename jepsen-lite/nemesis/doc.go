// Package nemesis injects faults into a [lab.Lab], and collects evidence that each fault took effect. A
// run whose faults had no effect proves nothing.
//
// # Guarantees
//
//   - All random choices of a fault come from the rng given to Inject. So a seed
//     gives the same faults on the same nodes, provided that the same node leads.
//   - Heal undoes a fault whatever has happened to its nodes meanwhile, and restarts
//     the nodes that the fault brought down. After the last fault is healed, the
//     whole cluster is up and connected.
//   - Evidence counts what was observed outside the cluster: packets that the switch
//     dropped, states in /proc, and calls that strace made fail. It does not rely on
//     what the nodes report.
package nemesis
