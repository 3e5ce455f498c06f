package oldspec

import (
	"bytes"

	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// Parse returns the tree that version 0.8 stored for a file.
func Parse(name string, data []byte) (tree.Spec, error) {
	s, err := spec.Parse(name, bytes.Replace(data, []byte("edition: 1"), []byte("edition: 2"), 1))
	if err != nil {
		return s, err
	}
	root, err := spec.ReadDocument(name, data)
	if edition := findValue(root, "edition"); err != nil || edition != nil && edition.Text == "2" {
		return s, err
	}
	s.Edition = 0
	resetIfMissing(root, "on_exhausted", &s.RetryAfter, 0)
	resetIfMissing(root, "on_exhausted", &s.RetryMax, 0)
	resetIfMissing(root, "update", &s.Update, nil)
	resetUpdate(findValue(root, "update"), s.Update)
	resetChildren(root, s.Children)
	return s, nil
}

// File returns a file with the keys that give it the defaults of Parse. It returns an invalid file as it is.
func File(text string) string {
	s, err := Parse("", []byte(text))
	if err != nil || s.HasServiceRules() {
		return text
	}
	return string(spec.Format(s))
}

func resetChildren(parent *spec.Value, children []tree.ChildSpec) {
	for i := range children {
		c, keys := &children[i], findValue(parent, "children").Items[i]
		resetUpdate(findValue(keys, "update"), c.Update)
		if pool := findValue(keys, "pool"); pool != nil {
			resetUpdate(findValue(pool, "update"), c.Update)
			keys = findValue(pool, "template")
		}
		resetIfMissing(keys, "on_exhausted", &c.OnExhausted, nil)
		resetIfMissing(keys, "move_after", &c.MoveAfter, 0)
		resetIfMissing(keys, "rebalance", &c.Rebalance, false)
		if c.Supervisor != nil {
			resetUpdate(findValue(findValue(keys, "supervisor"), "update"), c.Supervisor.Update)
			resetChildren(keys, c.Children)
			continue
		}
		resetIfMissing(keys, "expand", &c.Program.ExpandEnv, false)
		resetIfMissing(findValue(keys, "log"), "max_age", &c.Program.Log, c.Program.Log.WithMaxAge(0))
	}
}

// resetUpdate takes back what an update map has inherited, except the order.
func resetUpdate(keys *spec.Value, p *tree.UpdatePolicy) {
	if keys == nil || p == nil {
		return
	}
	resetIfMissing(keys, "parallel", &p.Parallel, tree.DefaultParallel)
	resetIfMissing(keys, "per_child", &p.PerChild, false)
	resetIfMissing(keys, "min_ready", &p.MinReady, tree.DefaultMinReady)
	resetIfMissing(keys, "deadline", &p.Deadline, tree.DefaultUpdateTime)
	resetIfMissing(keys, "auto_revert", &p.AutoRevert, false)
	resetIfMissing(keys, "canary", &p.Canary, 0)
	resetIfMissing(keys, "max_errors", &p.MaxErrors, 0)
}

func resetIfMissing[V any](keys *spec.Value, key string, field *V, value V) {
	if findValue(keys, key) == nil {
		*field = value
	}
}

// findValue returns the value of a key in a map, or nil. The map may be nil.
func findValue(keys *spec.Value, key string) *spec.Value {
	if keys == nil {
		return nil
	}
	for _, item := range keys.Items {
		if item.Key == key {
			return item
		}
	}
	return nil
}
