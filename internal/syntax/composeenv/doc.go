// Package composeenv implements the variables of Docker Compose: the syntax of env files, and the
// replacement of $NAME and ${NAME:-default}. A node uses it for env_file, and import uses it for compose
// files.
//
// Its errors never quote the text, which may hold secrets.
package composeenv
