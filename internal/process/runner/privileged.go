package runner

import (
	"fmt"
	"syscall"
)

// This file deals with programs and files that a user other than root can change.

// account names the user and group of a child.
type account struct{ user, group string }

// unknownID is an id that no user and no group has.
const unknownID = ^uint32(0)

// lookUpCredential returns the ids of the account, or nil for the user of the node. An account that does
// not exist gets only the permissions that everybody has.
func (a account) lookUpCredential() *syscall.Credential {
	var l launch
	if l.setUser(a.user, a.group, nil) != nil {
		return &syscall.Credential{Uid: unknownID, Gid: unknownID}
	}
	return l.cred
}

// childUserCanChange reports whether l is a privileged hook and the user of its child can change the
// file at path. Through such a file that user could run anything as root.
func (l *launch) childUserCanChange(path string) bool {
	if !isUnprivileged(l.childCred) {
		return false
	}
	canChange, _ := whoCanChange(l.childCred, path)
	return canChange
}

// checkPrivilegedProgram refuses the program of a privileged hook if the user of the child can change it.
func (l *launch) checkPrivilegedProgram() error {
	if !l.childUserCanChange(l.path) {
		return nil
	}
	return fmt.Errorf("the hook is privileged, and the child's user can change or replace %s: move it to a folder that only root can change, and make root its owner", l.path)
}

// usersCanDelayExec reports whether a user other than root can make the exec of l wait, for example with
// a file lease on the program or its interpreter. The keeper forks one process at a time and waits for
// its exec, so such a program must be executed by the helper.
func (l *launch) usersCanDelayExec() bool {
	if !isUnprivileged(l.cred) {
		return false
	}
	changeable := func(path string) bool {
		_, others := whoCanChange(l.cred, path)
		return others
	}
	if changeable(l.path) {
		return true
	}
	head, _ := readFileHead(l.cred, l.path)
	words, _ := parseShebang(head)
	return len(words) > 0 && changeable(resolveInDir(l.dir, words[0]))
}
