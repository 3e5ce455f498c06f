package spec

import (
	"fmt"
	"strings"
	"testing"

	"github.com/selfware/selfware/tree"
)

func TestLimitsOfValuesToEncrypt(t *testing.T) {
	for _, c := range []struct {
		count, size int
		isRefused   bool
	}{{1000, 1, false}, {1001, 1, true}, {4, tree.MaxSecret, false}, {5, tree.MaxSecret, true}, {1, tree.MaxSecret + 1, true}} {
		var env strings.Builder
		for i := range c.count {
			fmt.Fprintf(&env, "V%d: {encrypt: %s}, ", i, strings.Repeat("x", c.size))
		}
		_, err := Parse("", fmt.Appendf(nil, "name: shop\nchildren: [{id: a, run: a, env: &all {%s}}, {id: b, run: b, env: *all}]", &env))
		if (err != nil) != c.isRefused || strings.Contains(fmt.Sprint(err), "xxx") {
			t.Errorf("%+v: %.200v", c, err)
		}
	}
}
