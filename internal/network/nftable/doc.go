// Package nftable keeps a table of nftables that has the flag "owner". Only the netlink socket that has created such a
// table can change it. The table survives `nft flush ruleset`, and the kernel removes it when the last copy of that socket
// is closed. A node stores a copy in its keeper, so the table outlives agents, and ends with the node's children.
//
// Package nftables cannot use an inherited socket, so this package sends the messages itself. A
// transaction on an open socket is also fast: it is the closing of a socket that makes the nft command wait for the kernel.
package nftable
