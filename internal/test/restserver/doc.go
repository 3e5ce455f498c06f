// Package restserver keeps a repository of restic in memory, and lets tests give it faults. It speaks version 1 of restic's
// REST protocol.
package restserver
