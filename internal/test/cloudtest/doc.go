// Package cloudtest has mocks of the APIs of Hetzner Cloud and DigitalOcean, and tests examples/address against them.
// The paths, bodies and errors follow the providers' OpenAPI descriptions. DigitalOcean's description names no status for an
// address that is locked or already assigned, so the mock assumes 422.
package cloudtest
