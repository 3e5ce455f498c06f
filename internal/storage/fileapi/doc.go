// Package fileapi has the JSON messages of the API routes below /v1/trees/{name}/files. Manifests and blocks travel in
// the formats of package folder.
//
// The messages are not in package api because only selfware's own commands need them.
package fileapi
