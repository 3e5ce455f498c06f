// Package logstream is the binary form in which a node sends log lines to the Go client. Decoding JSON takes most of the
// time that a large log needs, and JSON carries bytes that are not UTF-8 only in base64.
//
// The client names ContentType in the header Accept of GET /v1/logs. A node that knows the format answers with a sequence
// of CBOR maps, one for each Message. Any other node, and any node that is not asked for it, answers with JSON.
//
// # Guarantees
//
//   - The text of a line arrives byte for byte.
//   - A stream that ends inside a message is an error. A Decoder holds at most maxMessage bytes of one message.
package logstream
