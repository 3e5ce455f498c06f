// Package lentbody keeps httputil.ReverseProxy from closing the body of a client's request, as it does since Go 1.27.
// Closing that body waits for the client to send more, while the client may be waiting for the end of the answer.
package lentbody
