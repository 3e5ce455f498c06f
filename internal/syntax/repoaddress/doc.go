// Package repoaddress finds passwords in the address of a repository of restic, and reads the flags that a user gives restic.
//
// An address is stored without encryption, so a tree file may not have a password in it. Trees that earlier versions have
// stored may have one. They keep working, and their password is hidden wherever the address is shown.
package repoaddress
