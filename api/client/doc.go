// Package client uses the API of one node, over TCP or over the unix socket in the node's data
// dir. The node answers for the whole cluster. Requests and answers have the types of package
// apitype, so a client links no part of a node.
//
//   - Over the socket, and to a node that is embedded in the same program, a client has all rights. Over TCP
//     on the node's machine, even root has only the role view without a credential.
//   - From another machine, a client needs a credential and the certificate of the cluster's CA.
//     `selfware-node access add NAME --print` creates the credential, and `selfware-node access ca`
//     prints the certificate. With Config.Addresses, the client does not depend on one node.
//   - Requests time out after Config.Timeout. While the cluster has no leader, the node itself
//     waits some seconds before it answers, so callers need not handle elections.
//   - Client.Follow, and Client.Logs with Follow, reconnect and continue where they were.
//     Events have a position in the log, so none is missed and none comes twice. A log continues
//     by the times of its lines. It lacks those of a node that is lost, or that the child has
//     reached and left during one outage.
//   - With Config.Breaker, callers fail at once while the node cannot be reached. There is none
//     by default, because a caller that waits for a node to start wants to see it at once.
//   - This package never repeats a change, except with Client.Once. The node itself repeats
//     changes safely.
//   - An empty name, or a path with an empty part such as "shop/", fails with the code bad_request.
//     Only a parameter or a field whose comment gives "" a meaning may be "".
//   - The node must run this release, the previous one or a later one. With an older node, every
//     request except Client.Version fails with the code refused, and changes nothing.
//
// # Errors
//
// An error answer of the node is an *apitype.Problem, with a stable code and a sentence. Other
// errors concern the connection: the node is not there, or went away. Uncertain tells whether a
// change may have been carried out nevertheless; Client.Once makes it safe to repeat it. A
// stream that is silent for three times apitype.KeepAlive counts as broken.
//
// Package api tests this package against a real api.Server.
package client
