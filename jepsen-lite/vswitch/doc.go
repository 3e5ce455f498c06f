// Package vswitch is a userspace switch between network namespaces. Each namespace has one TUN device.
// The switch reads packets from each device and writes them to the device of their destination. Rules
// for each directed link and class of port can drop, delay, duplicate or reorder packets. The switch
// does not use the kernel's traffic control, which many kernels lack.
//
// # Guarantees
//
//   - The rule that applies to a packet is the one in force when the packet leaves
//     its namespace. A delayed packet arrives even if the link is cut meanwhile, as
//     on a real wire.
//   - Without jitter and reordering, packets of one link keep their order.
//   - Each directed link has its own seeded random numbers. Real traffic differs from
//     run to run, so a seed repeats the odds but not the packets.
//   - Every packet is counted according to what happened to it.
//   - A link delays at most 4096 packets at a time. Further packets are dropped and
//     counted as lost.
//   - The namespaces have no names. Each disappears once its last process has exited
//     and its [Namespace] is closed, so a killed tester leaves nothing behind.
package vswitch
