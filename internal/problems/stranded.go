package problems

import (
	"path"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/wire/notice"
	"github.com/selfware/selfware/view"
)

// This file describes the copy that a node has kept, because its volume was replaced or removed without that node.

func describeStrandedData(f *finding, n notice.Notice, node string) {
	size := ""
	if n.Bytes > 0 {
		size = " (" + textutil.Bytes(n.Bytes) + ")"
	}
	f.Headline = node + " keeps an earlier copy of the volume " + n.Subject + size
	f.Cause = "the volume was restored, replaced or removed, perhaps while its node was away; " +
		n.Detail + " may have data that exists nowhere else, and stays until you delete it"
}

// offerStrandedData adds the commands that import a stranded copy, and delete it.
func (s *survey) offerStrandedData(f *finding, n notice.Notice, node string) {
	text, command := "To get that data back as a volume, run this on "+node, cmdline.Format("volumes import", n.Subject)
	if s.volumes.Find(n.Subject).Exists() {
		text = "To replace the present data with that copy, stop the children that use the volume, and run this on " + node
		command = cmdline.FormatWithFlags("volumes import", []string{n.Subject}, "--replace")
	}
	if isImage := path.Base(n.Detail) != "data"; isImage { // a read-only mount could not replay the journal
		command = `dir=$(mktemp -d) && mount -o loop ` + cmdline.Quote(n.Detail) + ` "$dir" && tar -C "$dir/data" -c . | ` + command + `; umount "$dir"`
	} else {
		command = "tar -C " + cmdline.Quote(n.Detail) + " -c . | " + command
	}
	f.addRemedies(
		view.Remedy{Text: text, Command: command},
		view.Remedy{Text: "When you no longer need the copy, run this on " + node, Command: "rm -r " + cmdline.Quote(path.Dir(n.Detail))},
	)
}
