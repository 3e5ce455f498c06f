package exechelper

import (
	"reflect"
	"slices"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/process/keeper/wire"
)

func TestPlanSurvivesEncoding(t *testing.T) {
	full := Plan{
		Parent: 7, Path: `/a b/"c"=\`, Dir: "\xff\x00\n", Stored: 2, OwnPID: []string{"A", "B"}, JoinCgroup: true, Processes: 5,
		Limits: []Limit{{0, 1, 2}, {7, 0, ^uint64(0)}}, Umask: new(0o27), ReadOnly: "/files",
		Cred: &syscall.Credential{Uid: 1, Gid: 2, Groups: []uint32{3, 4}}, Capabilities: new(uint64(1 << 40)),
		NoNewPrivs: true, LimitWrites: true, Writes: []string{"", `x" uid=0 `},
	}
	for field, value := range reflect.ValueOf(full).Fields() {
		if value.IsZero() {
			t.Errorf("the test does not set %s", field.Name)
		}
	}
	zeros := Plan{Umask: new(0), Cred: &syscall.Credential{}, Capabilities: new(uint64(0)), LimitWrites: true}
	for _, want := range []Plan{full, zeros, {}} {
		var got Plan
		if err := got.decode(want.Encode()); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is read as %s, %v", want.Encode(), got.Encode(), err)
		}
	}
}

func TestDamagedPlanIsRefused(t *testing.T) {
	for _, encoded := range []string{"{}", "path", `path="open`, "path=1 ", `uid="0" `, "uid=-1 ", "soft=1 ", "gid=1 ", "other=1 "} {
		if new(Plan).decode(encoded) == nil {
			t.Errorf("%q is accepted", encoded)
		}
	}
}

func TestSetEnv(t *testing.T) {
	got := setEnv(setEnv([]string{"AB=1", "A=2"}, "A", "3"), "B", "4")
	if !slices.Equal(got, []string{"AB=1", "A=3", "B=4"}) {
		t.Errorf("the environment is %q", got)
	}
}

// TestCopiedConstants compares the constants with the packages that the helper must not import.
func TestCopiedConstants(t *testing.T) {
	const changeEntries = unix.LANDLOCK_ACCESS_FS_REMOVE_DIR | unix.LANDLOCK_ACCESS_FS_REMOVE_FILE |
		unix.LANDLOCK_ACCESS_FS_MAKE_CHAR | unix.LANDLOCK_ACCESS_FS_MAKE_DIR | unix.LANDLOCK_ACCESS_FS_MAKE_REG |
		unix.LANDLOCK_ACCESS_FS_MAKE_SOCK | unix.LANDLOCK_ACCESS_FS_MAKE_FIFO | unix.LANDLOCK_ACCESS_FS_MAKE_BLOCK |
		unix.LANDLOCK_ACCESS_FS_MAKE_SYM
	for name, pair := range map[string][2]uint64{
		"prSetNoNewPrivs":          {prSetNoNewPrivs, unix.PR_SET_NO_NEW_PRIVS},
		"prCapAmbient":             {prCapAmbient, unix.PR_CAP_AMBIENT},
		"prCapAmbientRaise":        {prCapAmbientRaise, unix.PR_CAP_AMBIENT_RAISE},
		"capabilityVersion3":       {capabilityVersion3, unix.LINUX_CAPABILITY_VERSION_3},
		"sysLandlockCreateRuleset": {sysLandlockCreateRuleset, unix.SYS_LANDLOCK_CREATE_RULESET},
		"sysLandlockAddRule":       {sysLandlockAddRule, unix.SYS_LANDLOCK_ADD_RULE},
		"sysLandlockRestrictSelf":  {sysLandlockRestrictSelf, unix.SYS_LANDLOCK_RESTRICT_SELF},
		"landlockAskVersion":       {landlockAskVersion, unix.LANDLOCK_CREATE_RULESET_VERSION},
		"landlockRulePathBeneath":  {landlockRulePathBeneath, unix.LANDLOCK_RULE_PATH_BENEATH},
		"openPathOnly":             {openPathOnly, unix.O_PATH},
		"rightWriteFile":           {rightWriteFile, unix.LANDLOCK_ACCESS_FS_WRITE_FILE},
		"rightChangeEntries":       {rightChangeEntries, changeEntries},
		"rightRefer":               {rightRefer, unix.LANDLOCK_ACCESS_FS_REFER},
		"rightTruncate":            {rightTruncate, unix.LANDLOCK_ACCESS_FS_TRUNCATE},
	} {
		if pair[0] != pair[1] {
			t.Errorf("%s is %#x, want %#x", name, pair[0], pair[1])
		}
	}
	if cgroupKey != wire.CgroupKey {
		t.Errorf("cgroupKey is %q, want %q", cgroupKey, wire.CgroupKey)
	}
}

// TestOlderLandlock: every version from the first on restricts writes, with the rights that it knows.
func TestOlderLandlock(t *testing.T) {
	for version, want := range map[int]uint64{1: 1<<1 | 0x1ff<<4, 2: 1<<1 | 0x3ff<<4, 3: 1<<1 | 0x7ff<<4, 9: 1<<1 | 0x7ff<<4} {
		if file, folder := landlockWriteRights(version); file|folder != want {
			t.Errorf("version %d: %#x, want %#x", version, file|folder, want)
		}
	}
}
