// Package verdict decides whether an updated worker answers about as well as the previous revision. It is pure: package
// judge gives it the time, the state and the relays' counters, and sends the requests that it asks for.
//
// There are two kinds of evidence, which are never mixed:
//
//   - The cluster's own requests (probes.go) ask for the URL itself, and for pages that keep visitors waiting. A worker
//     cannot pass before it has answered them.
//   - The answers to visitors (visitors.go) are compared page by page. All updated instances of a child count together,
//     because each of them may get only a few requests.
//
// Failures count only if the other instances do not have them at the same time, since a failing database hits them too.
// Failures that are too few for a verdict prolong the trial by up to maxDoubt. So the relays may keep visitors away from
// an instance that fails, without hiding it.
package verdict
