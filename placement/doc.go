// Package placement chooses a node for each child that waits for one, and explains the choice:
// why this node, and why none of the others.
//
// It is pure: the answer depends only on the request and the Input, and not on a clock, on
// chance, on the order of Input.Nodes or on the order of a map. The leader makes an Input from
// the replicated state, asks, and proposes the answer as an Assign. The log decides.
//
// # Rules
//
// A node fits if it is eligible, has every label in needs, is not known to lack the program, has
// enough free cpu and memory, and runs no child that this one must be apart from, in either direction. With spread: strict, it
// must also run no other instance of the same child. Among the nodes that fit, these rules apply
// in order until one node is left:
//
//  1. Home: only the node that the request belongs to (each_node). Only: only the node that an
//     operator named.
//  2. Nodes with an open circuit are left out, and so are half-open ones that have no room for
//     another trial, unless no other node fits. Then the least bad one is used: a half-open one,
//     or else the one that opened first. Only has priority over circuits.
//  3. Nodes in Avoid are left out, unless no other node fits: if a child keeps crashing on the
//     only node, it still runs better there than nowhere. A node that must get empty (drained,
//     lost) is not eligible, so it never fits.
//  4. Nodes that have more instances of the same child than another node that fits are left out.
//     Only has priority over this too.
//  5. Degraded nodes are left out if another node fits that is not degraded. This does not apply
//     to nodes that the next two rules name, nor to Only.
//  6. The preferred nodes (Placement.Nodes, by id or name), best first. Names that no node has
//     are ignored.
//  7. The node where the child ran last.
//  8. spread: the fewest children, then the most free room. pack: the most children, then the
//     least free room. Room is the share of cpu or memory that would stay free, whichever is
//     smaller, in thousandths. A child that moves for lack of memory: the most free memory.
//  9. A hash of the child's path and the node's id (rendezvous hashing). It is stable for one
//     child but differs between children. So ties do not all go to the same node, and few
//     children move when a node joins or leaves.
//
// # Guarantees
//
//   - The node in a Result fits by the rules above.
//   - Every node of the Input either fits or is in Refusals, with a reason.
//   - PlaceAll counts each placement for the next ones. So it never fills a node beyond its known
//     capacity, and apart_from also holds within one call.
//   - PlaceAll gives a half-open node no more children than its circuit has room for, as long as
//     another node fits.
//   - The Input is never changed.
//
// # Special cases
//
//   - No node fits: Result.Node is empty, and Why and Refusals say what to change.
//   - The capacity of a node is unknown (0): it has no limit.
//   - A node is used beyond its capacity because that was reduced: it only gets children that ask
//     for nothing of what is short.
//   - apart_from names a child that is not placed: it has no effect.
//   - The request's own earlier life is in Where: it does not count against the request. It
//     counts against others until the caller removes it.
//
// # Tests
//
// The scripts in testdata are the specification. Property tests over random clusters compare the
// guarantees with a second, slower implementation of the rules.
package placement
