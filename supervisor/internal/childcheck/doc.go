// Package childcheck has the optional methods of a supervisor.Child's Check and of its errors. Package health implements
// them, and package supervisor calls them without importing health, which would link a web server into every program.
package childcheck
