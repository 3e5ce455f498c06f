package diskusage

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/base/priority"
	"github.com/selfware/selfware/internal/wire/diskreport"
)

const (
	// A scan first reads up to smallFolder entries of each folder. Then the larger folders share maxEntries, and what
	// is left of maxScanTime.
	smallFolder = 1000
	maxEntries  = 1_000_000
	maxScanTime = 5 * time.Second
	// maxDepth limits the descriptors that a scan has open.
	maxDepth = 100
	// maxConsumers is how many consumers are reported, apart from diskreport.Other.
	maxConsumers = 5
)

// FindLargest measures those of the folders that are on the disk of dir, and returns the largest consumers.
func FindLargest(ctx context.Context, dir string, fill diskreport.Fill, folders []diskreport.Consumer) []diskreport.Consumer {
	return findConsumers(ctx, deviceOf(dir), fill, func(context.Context) []diskreport.Consumer { return folders })
}

// findConsumers measures the folders that are on a device, and returns the largest consumers.
func findConsumers(ctx context.Context, device uint64, fill diskreport.Fill, list func(context.Context) []diskreport.Consumer) []diskreport.Consumer {
	deadline := time.Now().Add(maxScanTime)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	folders := slices.DeleteFunc(list(ctx), func(c diskreport.Consumer) bool { return deviceOf(c.Folder) != device })
	var large []*diskreport.Consumer
	for i := range folders {
		(&walk{device: device, ofInodes: fill.OfInodes, entriesLeft: smallFolder}).measureConsumer(ctx, &folders[i])
		if folders[i].Incomplete {
			large = append(large, &folders[i])
		}
	}
	entriesLeft := maxEntries
	for i, c := range large {
		sharers := len(large) - i
		w := walk{device: device, ofInodes: fill.OfInodes, entriesLeft: entriesLeft / sharers}
		entriesLeft -= w.entriesLeft
		share, cancel := context.WithTimeout(ctx, time.Until(deadline)/time.Duration(sharers))
		w.measureConsumer(share, c)
		cancel()
		entriesLeft += w.entriesLeft
	}
	return selectLargest(mergeFolders(folders), fill.Used)
}

// mergeFolders adds up the folders that belong to one consumer. Each retired copy stays apart, because it can be deleted
// by itself.
func mergeFolders(folders []diskreport.Consumer) (merged []diskreport.Consumer) {
	index := make(map[diskreport.Consumer]int)
	for _, c := range folders {
		key := diskreport.Consumer{Kind: c.Kind, Name: c.Name}
		if i, found := index[key]; found && c.Kind != diskreport.Retired {
			merged[i].Amount += c.Amount
			merged[i].Incomplete = merged[i].Incomplete || c.Incomplete
			continue
		}
		index[key], merged = len(merged), append(merged, c)
	}
	return merged
}

// selectLargest returns the largest consumers, including what is not selfware's. It leaves out those that are known to
// take less than 1 % of what is used.
func selectLargest(all []diskreport.Consumer, used int64) []diskreport.Consumer {
	other := diskreport.Consumer{Kind: diskreport.Other, Amount: used}
	for _, c := range all {
		other.Amount -= c.Amount
		other.Incomplete = other.Incomplete || c.Incomplete
	}
	largestFirst := func(a, b diskreport.Consumer) int { return cmp.Compare(b.Amount, a.Amount) }
	all = slices.DeleteFunc(all, func(c diskreport.Consumer) bool { return c.Amount < used/100 && !c.Incomplete })
	slices.SortStableFunc(all, largestFirst)
	all = all[:min(len(all), maxConsumers)]
	if other.Amount >= used/100 {
		all = append(all, other)
	}
	if !other.Incomplete { // otherwise most of it may belong to a folder that was not read to its end
		slices.SortStableFunc(all, largestFirst)
	}
	return all
}

// walk measures one folder.
type walk struct {
	device      uint64
	ofInodes    bool
	entriesLeft int

	amount     float64
	incomplete bool
}

// measureConsumer sets the amount of c. The folders below a log belong to other children, and do not count.
func (w *walk) measureConsumer(ctx context.Context, c *diskreport.Consumer) {
	depth := maxDepth
	if c.Kind == diskreport.Logs {
		depth = 0
	}
	w.addFolder(ctx, unix.AT_FDCWD, c.Folder, depth)
	c.Amount, c.Incomplete = max(c.Amount, int64(w.amount+0.5)), w.incomplete
}

// addFolder adds the entries of a folder, and those of the folders up to depth levels below it. It opens folders relative
// to their parent, because a program may replace any of them with a link.
func (w *walk) addFolder(ctx context.Context, parent int, name string, depth int) {
	fd, err := unix.Openat(parent, name, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
	if err != nil {
		return
	}
	dir := os.NewFile(uintptr(fd), name)
	defer dir.Close()
	for {
		began := time.Now()
		names, _ := dir.Readdirnames(256) // an error ends the folder
		if len(names) == 0 {
			return
		}
		if w.entriesLeft <= 0 || ctx.Err() != nil {
			w.incomplete = true
			return
		}
		w.entriesLeft -= len(names)
		folders := w.addEntries(fd, names)
		priority.RestSince(ctx, began)
		if depth == 0 {
			continue
		}
		for _, folder := range folders {
			w.addFolder(ctx, fd, folder, depth-1)
		}
	}
}

// addEntries adds these entries of a folder, and returns those that are folders. Hard links share their file's amount.
func (w *walk) addEntries(dir int, names []string) (folders []string) {
	for _, name := range names {
		var st unix.Stat_t
		if unix.Fstatat(dir, name, &st, unix.AT_SYMLINK_NOFOLLOW) != nil || st.Dev != w.device {
			continue
		}
		amount := float64(st.Blocks * 512)
		if w.ofInodes {
			amount = 1
		}
		if st.Mode&unix.S_IFMT == unix.S_IFDIR {
			folders = append(folders, name)
		} else {
			amount /= float64(max(st.Nlink, 1))
		}
		w.amount += amount
	}
	return folders
}
