// Package ssh runs commands on other machines with the system's ssh, so that the user's configuration, keys, jump
// hosts and known hosts apply. It also carries connections to a node's API; see Host.Dial.
//
// A destination is validated before ssh sees it, and the arguments of a remote command are quoted. The package never
// changes how host keys are checked, and forwards neither the agent nor any port. Every call has a time limit, except
// for the use of an established tunnel, which ssh's keepalives end if the machine dies.
//
// Commands for the same destination share one connection, which stays open for a minute after its last use.
package ssh
