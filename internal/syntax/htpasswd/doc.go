// Package htpasswd reads the password files that the port key basic_auth names. It accepts only hashes of bcrypt, and only
// with a cost that a node can afford. Its errors never quote the file, which may contain a plain password by mistake.
package htpasswd
