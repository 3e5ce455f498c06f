package importer

import (
	"os"
	"os/user"
	"strconv"
)

// A child without the key user runs as the node's user, which is usually root. Most other tools run a
// program as the user who starts the tool. This file keeps that difference from going unnoticed.

// importingUID returns the id of the user who runs the import. Tests replace it.
var importingUID = os.Getuid

// lookupAccount returns the account with an id. If this machine has no such account, the id is its name.
func lookupAccount(uid int) *user.User {
	id := strconv.Itoa(uid)
	if u, err := user.LookupId(id); err == nil {
		return u
	}
	if u, err := user.Current(); err == nil && u.Uid == id { // this also reads $USER and $HOME
		return u
	}
	return &user.User{Username: id, Uid: id, Gid: id}
}

// currentUser returns the name of the user who runs the import, or else the uid.
func currentUser() string { return lookupAccount(importingUID()).Username }

// lookupHomeDir returns the home folder of an account on this machine, if both exist.
func lookupHomeDir(account string) (dir string, ok bool) {
	u, err := user.Lookup(account)
	if err != nil {
		u, err = user.LookupId(account)
	}
	if err != nil || !pathExists(u.HomeDir) {
		return "", false
	}
	return u.HomeDir, true
}

// setDefaultUser decides who runs the children that have no user, and says so in a comment. tool is a
// program that runs them as the user who starts it. That user is taken to be the one who imports, unless
// startedByRoot is set or the tool must switch users, which only root can do.
func (d *draft) setDefaultUser(tool string, startedByRoot bool) {
	name := currentUser()
	var withoutUser []*child
	for _, c := range d.children {
		switch own := c.valueOf("user"); {
		case c.leftOutBecause != "":
		case own == "":
			withoutUser = append(withoutUser, c)
		case own != yamlQuote(name):
			startedByRoot = true
		}
	}
	switch {
	case len(withoutUser) == 0:
	case startedByRoot || importingUID() == 0:
		d.addRemark("A child without user runs as the user of the node, usually as root. If %s ran as another user, set user.", tool)
	default:
		d.addRemark("Where the file names no user, the program runs as %s, who imported it. If %s ran as another user, change user.", name, tool)
		for _, c := range withoutUser {
			c.setKey("user", yamlQuote(name), nil)
		}
	}
}
