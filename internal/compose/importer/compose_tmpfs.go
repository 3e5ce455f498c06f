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

// This file converts each tmpfs to a scratch folder that starts empty.

const tmpfsIsScratch = "a tmpfs becomes a writable folder on the node's disk, without a size or mount options of its own"

// harmlessTmpfsOptions ask only for what a scratch folder does anyway.
const harmlessTmpfsOptions = `^(|defaults|rw|exec|suid|nodev|(no|rel|strict|nodir)?atime|r?private)$`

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
	if mode := m.From.Get("tmpfs").Get("mode").Text; mode != "" && mode != "0" {
		t.options = append(t.options, "mode="+tmpfsModeInOctal(mode))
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
	entry := st.scratchEntries[t.target]
	if entry == nil || t.target == "/dev" { // the runtime mounts a tmpfs there
		return
	}
	access := st.convertTmpfsOptions(t)
	value := "{empty: " + yamlQuote(t.target) + access + "}"
	startsEmpty := st.mayBehaveAsUnderDocker(func(running *tree.Program) bool {
		_, isEmpty := running.Container.EmptyScratch[t.target]
		return isEmpty || !slices.Contains(running.Container.Scratch, t.target)
	})
	isReplaced := slices.ContainsFunc(listValues(st.extension().Get("scratch")), func(v *compose.Value) bool { return pathOfScratch(v) == t.target })
	switch {
	case startsEmpty:
		entry.value = value
	case access != "" && !isReplaced:
		st.c.warnOfKey(t.from.Key, t.entry, fmt.Sprintf("the owner and the mode of the tmpfs are not used, because the service already runs without them; "+
			"to use them, add `%s: {scratch: [%s]}`", extensionKey, value))
	}
}

// convertTmpfsOptions returns the keys uid, gid and mode, each after a comma, and warns of the other options.
func (st *serviceStorage) convertTmpfsOptions(t tmpfsMount) (keys string) {
	values := make(map[string]string)
	var unused []string
	for _, option := range t.options {
		name, text, _ := strings.Cut(option, "=")
		id, isID := parseCount(text)
		mode, notMode := strconv.ParseUint(text, 8, 12)
		switch {
		case (name == "uid" || name == "gid") && isID && id <= tree.MaxContainerID:
			values[name] = strconv.Itoa(id)
		case name == "mode" && notMode == nil:
			values[name] = fmt.Sprintf("%03o", mode)
		case name == "uid" || name == "gid" || name == "mode":
			st.c.warnOfKey(t.from.Key, t.entry, fmt.Sprintf("the %s of the tmpfs is not used; write a uid or a gid up to %d, and a mode in octal digits", name, tree.MaxContainerID))
		case !matchesRegexp(harmlessTmpfsOptions, option):
			unused = append(unused, name)
		}
	}
	if len(unused) > 0 {
		st.c.warnOfKey(t.from.Key, t.entry, tmpfsIsScratch+", so these options have no effect: "+textutil.Shorten(strings.Join(unused, ", "), maxQuoted))
	}
	for _, name := range []string{"uid", "gid", "mode"} {
		if values[name] != "" {
			keys += ", " + name + ": " + values[name]
		}
	}
	return keys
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
