// Package proxy serves the HTTP and HTTPS requests for the cluster's URLs. It runs in the relay, which gives it the clients'
// connections and, through Gates, connections to programs. Package net/http does all parsing.
//
// # Guarantees
//
//   - A request reaches only the port of the route that matches its host and path. An exact host wins over a wildcard,
//     even if none of its paths matches.
//   - A request for the URL of a named pool reaches only the instance whose name is the first label of its host (P46).
//   - A GET or HEAD without a body may use a connection again. It is repeated once after an error, and once after a 404 during
//     an update. Every other request gets a new connection and is sent once (P31).
//   - Only the proxy closes a connection that it keeps for later requests. A gate that wants it closed says so and waits, so
//     a planned stop never meets a request that is on its way (P31).
//   - A request is passed on only if it passes allow and basic_auth of every route that a program could take it for.
//   - Headers that name the client are kept only if a trusted proxy has sent them.
//   - No program receives the cookie of a dashboard login.
//
// # Faults and their outcome
//
//   - No instance is ready: the request waits for the port's hold time, and then gets 503.
//   - The program closes the connection without an answer: 502, unless the request can be repeated.
//   - The program's node becomes unreachable: a GET or HEAD whose answer has not begun is also sent to another instance, and
//     gets the first answer. That does not use up its repeat after an error. Other requests wait until the node returns or
//     is lost. None of them counts for or against an instance (P31).
//   - A host has no certificate: the handshake fails. Clients cannot make the cluster order certificates.
//   - A program hangs, or a client holds connections: nothing happens until the node is full. Then the site or the address
//     that holds the most gives way (package share).
//   - The node lacks the secret of basic_auth: 503.
//   - The request log cannot be written, or the disk is slow: lines are dropped, and requests do not wait.
package proxy
