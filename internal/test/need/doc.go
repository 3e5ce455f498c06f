// Package need skips a test if the machine lacks something that the test needs. Each message begins
// with "needs ", so that scripts can list what was skipped and why.
package need
