// Package machines sets up, upgrades and reboots the machines of a cluster over SSH.
//
// It runs the fixed scripts in the folder scripts as root, and through them the ordinary commands of selfware-node. It
// does not use the API, so it also works with nodes that are too old for the SSH tunnel.
//
// Each operation first inspects all machines, and refuses what it cannot do before it changes anything. It keeps no
// state on the user's machine: after an interruption, the next inspection shows what is left to do. Every step has a
// time limit. Text from a machine reaches a script only as an argument, and never chooses an SSH destination.
package machines
