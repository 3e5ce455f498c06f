// Package judge fails an update that makes a site answer with errors. It runs on every node, and acts only while its node
// leads. It keeps its figures in memory; only a verdict goes into the log (tree.FailUpdate).
//
// While an updated worker is on trial, its answers are compared with a reference:
//
//   - For an instance with a URL, the reference is the other instances at the same time. A failing database hits them too.
//   - If there are no others, or the worker is behind a site, the reference is the site just before the update. These
//     answers count only while every child that served before still serves.
//
// The requests of users and the judge's own probes are compared separately, because they ask for different pages.
//
// # Faults and their outcome
//
//   - A node does not answer: its requests are left out.
//   - The leader changes during an update: the next leader takes the site as it finds it as the reference, so it may miss
//     errors that have already begun.
package judge
