// Package logs has the command logs, which reads, searches, merges and follows the output of children.
package logs
