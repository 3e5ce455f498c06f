// Package signals turns signals into the end of a context. On SIGINT or SIGTERM a command stops waiting, and a running node
// first stops its children and then disconnects from the other nodes. A second Ctrl-C makes a node exit at once, and the
// kernel kills its children. SIGHUP stops a node that has a terminal, unless nohup started it; other nodes ignore SIGHUP.
package signals
