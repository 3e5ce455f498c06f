package importer

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/compose"
	"github.com/selfware/selfware/tree"
)

// This file converts each tmpfs to a scratch folder in memory.

// harmlessTmpfsOptions ask for what a folder in memory does anyway, or change no result.
const harmlessTmpfsOptions = `^(|defaults|nosuid|nodev|a?sync|dirsync|(no|rel|norel|strict|nostrict|dir|nodir)?atime|r?private)$`

// tmpfsMount is an entry of tmpfs, or an entry of volumes that has that type.
type tmpfsMount struct {
	target string
	// options are written as for mount(8), such as mode=0700.
	options []string
	entry   *compose.Value
	from    *setting
}

// listShortTmpfs returns the entries of the key tmpfs.
func (s *composeService) listShortTmpfs() (mounts []tmpfsMount) {
	for _, v := range listValues(s.Settings.Get("tmpfs")) {
		target, options, _ := strings.Cut(v.Text, ":")
		mounts = append(mounts, tmpfsMount{path.Clean(target), strings.Split(options, ","), v, s.peekSetting("tmpfs")})
	}
	return mounts
}

func readLongTmpfs(m compose.Mount, from *setting) tmpfsMount {
	t := tmpfsMount{target: m.Target, entry: m.From, from: from}
	switch mode := m.From.Get("tmpfs").Get("mode"); {
	case mode.Text == "" || mode.Text == "0":
	case mode.IsText && matchesRegexp(`^[0-7]+$`, mode.Text): // Compose reads a text as octal
		t.options = append(t.options, "mode="+mode.Text)
	default:
		t.options = append(t.options, "mode="+tmpfsModeInOctal(mode.Text))
	}
	if size := m.From.Get("tmpfs").Get("size").Text; size != "" {
		t.options = append(t.options, "size="+size)
	}
	if m.IsReadOnly {
		t.options = append(t.options, "ro")
	}
	return t
}

// tmpfsModeInOctal reads 0700, 0o700, and 448, which is the same in decimal. Compose would read 700 and 1777 as decimal too, which
// locks out the owner, so they are taken as the octal digits that its manual asks for.
func tmpfsModeInOctal(text string) string {
	const ofOwner = 0o700
	mode, err := strconv.ParseUint(text, 0, 12)
	octal, notOctal := strconv.ParseUint(text, 8, 12)
	if err != nil || mode&ofOwner != ofOwner && notOctal == nil && octal&ofOwner == ofOwner {
		return text
	}
	return strconv.FormatUint(mode, 8)
}

// addTmpfs adds a scratch folder, or replaces the folder of an earlier tmpfs at the same path.
func (st *serviceStorage) addTmpfs(t tmpfsMount) {
	st.addScratch(t.target, t.from)
	if t.target == "/dev" || t.target == "/dev/shm" {
		st.checkOptionsOfSystemTmpfs(t)
		return
	}
	entry := st.scratchEntries[t.target]
	isReplaced := slices.ContainsFunc(listValues(st.extension().Get("scratch")), func(v *compose.Value) bool { return pathOfScratch(v) == t.target })
	if entry == nil || isReplaced {
		return
	}
	access, inMemory := st.convertTmpfsOptions(t)
	onDisk := "{empty: " + yamlQuote(t.target) + access
	entry.value = onDisk + inMemory + "}"
	running := st.findRunningProgram()
	if running == nil || !slices.Contains(running.Container.Scratch, t.target) || running.Container.EmptyScratch[t.target].InMemory {
		return
	}
	if !st.p.isBelowLevel9() {
		st.c.warnOfKey("tmpfs", t.entry, t.target+" moves from the node's disk into memory, so the service restarts")
		return
	}
	st.c.warnOfKey("tmpfs", t.entry, t.target+" stays on the node's disk; finish the upgrade of the cluster and apply again, to move it into memory")
	entry.value = onDisk + "}"
	if _, isEmpty := running.Container.EmptyScratch[t.target]; !isEmpty {
		entry.value = yamlQuote(t.target)
	}
}

// checkOptionsOfSystemTmpfs refuses the options that would change a tmpfs which the runtime mounts in every container.
func (st *serviceStorage) checkOptionsOfSystemTmpfs(t tmpfsMount) {
	for _, option := range t.options {
		if !matchesRegexp(harmlessTmpfsOptions, option) && !matchesRegexp(`^(rw|noexec|size=.*|mode=0?1777|[ug]id=0)$`, option) {
			name, _, _ := strings.Cut(option, "=")
			st.c.refuseKey("tmpfs", t.entry, fmt.Sprintf("the option %s cannot be used, because every container has the same %s; "+
				"give the tmpfs another path", textutil.Shorten(name, maxQuoted), t.target))
		}
	}
}

// convertTmpfsOptions returns keys of an item of scratch, each after a comma: the owner and the mode, and the keys for a folder in
// memory. As under Docker, no program can run from the folder without the option exec.
func (st *serviceStorage) convertTmpfsOptions(t tmpfsMount) (access, inMemory string) {
	values := map[string]string{"in_memory": "true"}
	for _, option := range t.options {
		name, text, _ := strings.Cut(option, "=")
		id, isID := parseCount(text)
		mode, notMode := strconv.ParseUint(text, 8, 12)
		size, isSize := parseBytes(text)
		switch {
		case (name == "uid" || name == "gid") && isID && id <= tree.MaxContainerID:
			values[name] = strconv.Itoa(id)
		case name == "mode" && notMode == nil:
			values[name] = fmt.Sprintf("%03o", mode)
		case name == "size" && isSize && !strings.HasSuffix(text, "%"):
			values[name] = strconv.FormatInt(size, 10)
		case option == "exec" || option == "noexec":
			values["exec"] = strconv.FormatBool(option == "exec")
		case option == "ro" || option == "rw":
			values["read_only"] = strconv.FormatBool(option == "ro")
		case !matchesRegexp(harmlessTmpfsOptions, option):
			st.c.refuseKey("tmpfs", t.entry, fmt.Sprintf("the option %s cannot be used; a tmpfs can have a uid and a gid up to %d, a mode in octal digits, "+
				"a size such as 64m, exec and ro", textutil.Shorten(name, maxQuoted), tree.MaxContainerID))
		}
	}
	formatKeys := func(names ...string) (keys string) {
		for _, name := range names {
			if values[name] != "" && values[name] != "false" {
				keys += ", " + name + ": " + values[name]
			}
		}
		return keys
	}
	return formatKeys("uid", "gid", "mode"), formatKeys("in_memory", "size", "exec", "read_only")
}

// applyOwnScratch adds the items of scratch in x-selfware. Each replaces a converted item with the same path.
func (s *composeService) applyOwnScratch(list *compose.Value) {
	for _, v := range listValues(list) {
		value := formatFlow(toSpecValue(v))
		if entry := s.scratchEntries[pathOfScratch(v)]; entry != nil {
			entry.value, entry.from = value, settingOf(list)
		} else {
			s.c.appendToList("scratch", value, settingOf(list))
		}
	}
}

// pathOfScratch returns the path of an item of scratch.
func pathOfScratch(item *compose.Value) string { return item.Text + item.Get("empty").Text }

// listValues returns the items of a list. Any other value, except null, counts as a list with one item.
func listValues(v *compose.Value) []*compose.Value {
	if v.IsList || v.IsNull {
		return v.Items
	}
	return []*compose.Value{v}
}
