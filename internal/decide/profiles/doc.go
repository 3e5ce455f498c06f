// Package profiles derives rules from the times of a profile. The leader, the simulator, the API and the command line share them.
package profiles
