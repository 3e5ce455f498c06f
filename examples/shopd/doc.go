// Command shopd is the application that the demo supervises: a shop made of small, real servers.
//
//	shopd store  [--listen 127.0.0.1:7481]                     hands out jobs and counts them, in memory
//	shopd api    [--listen 127.0.0.1:7482] [--store HOST:PORT] an HTTP API in front of the store
//	shopd page   [--listen 127.0.0.1:7480] [--api HOST:PORT]   a self-refreshing web page that uses the api
//	shopd worker [--api HOST:PORT]                             takes jobs from the api, one after another
//	shopd tick   [--every 5s]                                  prints a counter; needs no other part
//
// # Faults
//
//   - The store dies: its count is lost. The api answers 502, and exits with code 1 once the store has
//     been unreachable for [dependencyTimeout]. Under rest_for_one that never happens, because the api
//     is restarted together with the store.
//   - The api dies: workers wait for it, and exit with code 1 after [dependencyTimeout]. The page
//     retries, and answers 502 after [maxAttempts] failures.
//   - The previous run still holds a port: the part retries for [listenTimeout], and then exits with
//     code 1.
//   - SIGTERM: the page finishes its open requests; the other parts exit at once.
//
// No part knows on which machine another part runs: examples/shop.yaml declares their ports.
//
// The tests run the servers against each other in one process.
package main
