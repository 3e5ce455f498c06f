// Package apitype has the requests and answers of the HTTP API, which the server (package api) and the client (package
// client) share. It depends on no part of a node, so a program that only uses the API builds on macOS too, and links
// neither raft nor a database.
package apitype
