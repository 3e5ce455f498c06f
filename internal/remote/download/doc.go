// Package download reads files over HTTP from servers and through networks that sometimes fail. It is used for the layers
// of images and for the URLs in `files`, on the machine that applies a tree file.
//
// # Guarantees
//
// A reader from [Policy.Open] returns each byte of a file once and in order, however many requests that takes. It does not
// notice if the server's file changes between two requests, so the caller must verify a checksum.
//
// # Faults
//
//   - The first request fails for a reason that may pass, such as a busy server: it is sent three times.
//   - A download breaks off: the rest is requested with a Range header, from the original URL, so that an expired
//     redirect or token is renewed. If the server sends the whole file, its beginning is skipped.
//   - The server sends nothing for a minute: the request is sent again, once.
//   - Five further requests bring less than 64 KiB: an error.
package download
