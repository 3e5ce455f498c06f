// Package site has the data types of HTTPS sites: URLs, the routes that the leader sends to relays, the cluster's
// settings, and the figures that relays report about requests. It is pure.
//
// A host name in this package is always in lower case and has no trailing dot. Only ParseURL, ParseHost and
// HostOfRequest accept other spellings.
package site
