// Package httpstest tests URLs on real nodes. Run it with "make test-https", as root. It checks:
//
//   - P31, with numbered POSTs during updates, drains, moves, upgrades and crashes.
//   - That Debian's pebble issues and renews certificates, also if the leader is killed during an order.
//   - That Chromium loads a page over HTTP/2, and keeps a WebSocket open across an upgrade of all nodes.
//   - The rollback on errors, containers, own certificates, the private CA, the settings and the request log.
//   - Moving a site in, a CDN in front, external account binding, and the node's health route.
//
// The tests run in a network namespace without a way out, so they cannot reach a real CA.
package httpstest
