// Package envfile reads the files of env_file, in the formats that docs/reference/programs.md describes. A node uses it at
// each start, and apply uses it for shipped files.
//
// Its errors give a line number, and at most the name of a variable. Everybody may see them, and the file may hold secrets
// or be the wrong file.
package envfile

// MaxSize is the size limit of an env file, in bytes.
const MaxSize = 1 << 20
