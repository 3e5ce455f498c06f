// Command shopd is what the demo supervises: a shop of small, real servers.
//
//	shopd store  [--listen 127.0.0.1:7481]                     gives out jobs and counts them, in memory
//	shopd api    [--listen 127.0.0.1:7482] [--store HOST:PORT] HTTP over the store
//	shopd page   [--listen 127.0.0.1:7480] [--api HOST:PORT]   a web page over the api, which keeps loading itself
//	shopd worker [--api HOST:PORT]                             takes jobs from the api, one after another
//	shopd tick   [--every 5s]                                  counts; needs nobody
//
// # Faults
//
//   - The store dies: its count is gone. The api answers 502, and ends with exit
//     code 1 once the store was away for [patience]. Under rest_for_one it never
//     gets that far: it is restarted with the store.
//   - The api dies: workers wait for it, and end with exit code 1 after [patience].
//     The page asks again, and answers 502 after [attempts] failures.
//   - A port is still held by the life before: listening is tried again for
//     [listenPatience], then the exit code is 1.
//   - SIGTERM: the page finishes its answers; the others end at once.
//
// No part knows on which machine another runs: examples/shop.yaml declares their ports.
//
// Tests run the servers in-process against each other.
package main
