// Package uploads shows the progress and the failures of a transfer of shipped files, for apply and for backups of the
// cluster.
package uploads
