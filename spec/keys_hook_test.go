package spec

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestHookLimits(t *testing.T) {
	for _, c := range []struct {
		key, item string
		most      int
	}{{"after_stop", "{run: x}", tree.MaxHooks}, {"reload", "[x]", tree.MaxHooks}, {"watch_files", "x", tree.MaxWatchFiles}} {
		parse := func(n int) error {
			_, err := Parse("t.yaml", fmt.Appendf(nil, "name: t\nchildren: [{id: a, run: a, %s: [%s]}]", c.key, strings.Repeat(c.item+", ", n-1)+c.item))
			return err
		}
		if err := parse(c.most); err != nil {
			t.Error(err)
		}
		if err := parse(c.most + 1); err == nil || !strings.Contains(err.Error(), fmt.Sprint(c.most, " are possible")) {
			t.Errorf("too many in %s: %v", c.key, err)
		}
	}
}
