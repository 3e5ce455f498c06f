// Package apitype has the requests and answers of the HTTP API, which the server (package api) and the client (package
// client) share. It depends on no part of a node, so a program that only uses the API builds on macOS too, and links
// neither raft nor a database.
//
// Package api has an alias for each name that it has released. Add new requests and answers only here.
package apitype
