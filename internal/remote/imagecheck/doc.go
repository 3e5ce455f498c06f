// Package imagecheck is the step of doctor in which the nodes that have what images need really start a container.
package imagecheck
