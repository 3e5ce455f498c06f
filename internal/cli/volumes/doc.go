// Package volumes has the command volumes, which lists, imports, exports, restores and repairs volumes.
package volumes
