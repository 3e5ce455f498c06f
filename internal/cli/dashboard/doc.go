// Package dashboard has the command dashboard, and serves the pages of --serve for simulate and replay. It listens only on
// loopback addresses.
package dashboard
