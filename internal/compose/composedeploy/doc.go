// Package composedeploy has the steps around the apply of a Compose project: it builds the images, reads the secrets, checks
// that no data is left behind, lists risky changes, and describes the result. The importer converts the project.
//
// # Faults
//
// Nothing here changes the cluster, so after any error the running tree is as it was.
package composedeploy
