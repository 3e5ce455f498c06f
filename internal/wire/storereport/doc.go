// Package storereport has the parts of view.StoreReport, in which the leader tells other nodes about mirrors, earlier
// backups and erasures. They travel as JSON, so the field names must not change. Only ErasurePlace is also replicated.
package storereport
