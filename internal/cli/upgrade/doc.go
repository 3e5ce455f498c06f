// Package upgrade has the command upgrade, which switches a running node to another binary. It also implements restart
// --outdated, for processes whose files were replaced.
package upgrade
