// Package move has the commands that take children off a node, such as move, rebalance, drain and leave. It follows the
// children and their volumes until they have arrived.
package move
