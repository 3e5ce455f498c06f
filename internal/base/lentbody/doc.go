// Package lentbody keeps httputil.ReverseProxy from closing the body of a client's request.
// Closing that body waits for the client to send more, while the client may be waiting for the end of the answer.
package lentbody
