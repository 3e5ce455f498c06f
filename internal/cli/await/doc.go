// Package await implements --wait. It polls the cluster until a change has settled, says what the change is waiting for, and
// explains a failure.
package await
