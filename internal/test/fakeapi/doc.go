// Package fakeapi serves made-up answers of a node's API to tests of clients.
package fakeapi
