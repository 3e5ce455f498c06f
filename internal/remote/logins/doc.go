// Package logins creates and stores a user's logins to clusters, and configures clients for them.
//
// Each cluster has the file ID.json in the user's configuration folder, and the newest file is the current login. Files
// are replaced atomically. The address that answered last is kept in ID.last, so that ordinary commands never rewrite a
// credential. SSH destinations come only from the user, never from a node.
package logins
