// Package wellknown recognizes common images and database servers by their names, commands and folders. The conversion of
// Compose projects and the leader's check of risks both use it, and neither can look into an image for this.
package wellknown
