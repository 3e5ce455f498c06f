//go:build linux

package uplink

import (
	"errors"
	"fmt"
	"os"
	"time"
)

// RemoveLeftovers undoes what killed nodes of this network namespace have left. It is cheap, and changes nothing if they
// have left nothing.
func RemoveLeftovers() error {
	if os.Geteuid() != 0 {
		return nil
	}
	return errors.Join(removeUnusedOutsideRoutes(), removeUnusedUplinks())
}

func removeUnusedUplinks() error {
	// firewalld's permanent configuration survives a power failure, and the record does not.
	trusted := hasPermanentFirewalldEntry()
	if !trusted && !recordExists() {
		return nil
	}
	rec, err := lockRecord(lockTimeout)
	if err != nil {
		return err
	}
	defer rec.unlock()
	if trusted {
		err = rec.addFirewall(firewalld)
	}
	tables, listErr := listUplinkTables()
	if err = errors.Join(err, listErr); err == nil {
		err = undoUnusedChanges(rec, tables)
	}
	if err != nil {
		return fmt.Errorf("cannot undo a killed node's changes to the machine's network: %w", err)
	}
	return nil
}

// CleanupWord is the only argument of a process that calls RemoveLeftovers and exits. The systemd units run it after a
// node has stopped, because systemd kills the watcher as soon as the keeper has died.
const CleanupWord = "__selfware_network_cleanup"

// MaybeCleanUp does not return if this process was started with CleanupWord.
func MaybeCleanUp() {
	if len(os.Args) != 2 || os.Args[1] != CleanupWord {
		return
	}
	if err := RemoveLeftovers(); err != nil {
		fmt.Fprintln(os.Stderr, "selfware-node:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

// RemoveLeftoversAfterKill is RemoveLeftovers for the moment after a keeper was killed. Its table exists until the kernel
// has killed the agent too, so this function keeps trying for two seconds while any uplink is in use.
func RemoveLeftoversAfterKill() error {
	for deadline := time.Now().Add(2 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		if err := RemoveLeftovers(); err != nil || !recordExists() || time.Now().After(deadline) {
			return err
		}
	}
}

// undoUnusedChanges undoes every change that the uplinks with these tables do not need. After an error the record stays,
// so that the next node tries again.
func undoUnusedChanges(rec *record, inUse []tableName) error {
	if len(inUse) > 0 {
		return deleteUnusedLinks(inUse)
	}
	if err := errors.Join(disableForwarding(rec), deleteUnusedLinks(nil), closeFirewalls(rec)); err != nil {
		return err
	}
	rec.discardAll()
	return nil
}
