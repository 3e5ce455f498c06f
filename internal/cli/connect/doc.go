// Package connect gives a command its client, and adds advice to the errors of requests.
//
// A command talks to the node given by --data or --api, or else by SELFWARE_DATA or SELFWARE_API. Without these it uses the
// node in /var/lib/selfware if the user has access to that data dir, and otherwise any node of the cluster that the user
// last logged in to. If the node cannot be reached, the error says where it was expected and how to start it.
package connect
