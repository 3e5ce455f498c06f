// Package composeroute finds the routes that Traefik, caddy-docker-proxy and nginx-proxy have in a Compose project, and
// decides which of them `import` may write as a url. It also knows what the networks of the project keep apart.
//
// It guarantees that a [Route] has no obstacle only if the files of the project show all of this:
//
//   - The project starts one such proxy, from its official image, at port 80 or 443 of all addresses (proxy.go).
//   - The proxy serves the route, and can reach its service at a known port (target.go).
//   - Each setting of the proxy and of the route is either converted, or is in a list of harmless settings (traefik*.go,
//     caddy.go, nginx.go).
//   - The same holds for every other route that may match its host, and the nodes choose between these routes as the
//     proxy did (hosts.go).
//
// It cannot see firewalls, other projects, images, or the content of Docker's volumes. It writes and runs nothing, and
// its results contain no password hashes.
//
// # Faults
//
// A file that cannot be read, a variable without a value and a setting that is not known are obstacles, and not errors.
package composeroute
