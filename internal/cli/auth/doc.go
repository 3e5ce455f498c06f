// Package auth has the commands that grant and use access to a cluster: access, login and logout, and dial for logins
// through SSH.
package auth
