package functions

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/selfware/selfware/function"
	"github.com/selfware/selfware/tree"
)

// maxFuncs is how many functions a program may register.
const maxFuncs = 1024

// Registry holds the functions of one node. The zero value is empty and ready to use.
type Registry struct {
	mu    sync.Mutex
	funcs map[string]function.Func
	hooks []func(name string)
}

// Register adds a function for as long as the node runs. The cluster learns about it at once, and may
// then place children that use the function on this node. The name must consist of 1 to 64 letters,
// digits, '-', '_' and '.', and must not be registered yet. The function must not be nil.
func (r *Registry) Register(name string, f function.Func) error {
	if err := tree.ValidFunc(name); err != nil {
		return fmt.Errorf("cannot register a function: %w", err)
	}
	if f == nil {
		return fmt.Errorf("cannot register %s: the function is nil", name)
	}
	hooks, err := r.addFunc(name, f)
	for _, hook := range hooks {
		hook(name)
	}
	return err
}

// addFunc stores the function and returns the hooks, which the caller must call without holding mu.
func (r *Registry) addFunc(name string, f function.Func) ([]func(string), error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.funcs[name] != nil:
		return nil, fmt.Errorf("cannot register %s: the name is taken", name)
	case len(r.funcs) >= maxFuncs:
		return nil, fmt.Errorf("cannot register %s: a program has at most %d functions", name, maxFuncs)
	case r.funcs == nil:
		r.funcs = make(map[string]function.Func)
	}
	r.funcs[name] = f
	return slices.Clone(r.hooks), nil
}

// Lookup returns the function with the given name, or nil if there is none.
func (r *Registry) Lookup(name string) function.Func {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.funcs[name]
}

// Notify adds a hook that is called after each later registration, on the goroutine that calls Register.
func (r *Registry) Notify(hook func(name string)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hooks = append(r.hooks, hook)
}

// Labels returns a copy of own, plus the labels that mark the node as embedded and name its functions.
func (r *Registry) Labels(own map[string]string) map[string]string {
	r.mu.Lock()
	defer r.mu.Unlock()
	labels := maps.Clone(own)
	if labels == nil {
		labels = make(map[string]string)
	}
	labels[tree.EmbeddedLabel] = tree.LabelYes
	for name := range r.funcs {
		labels[tree.FuncLabel(name)] = tree.LabelYes
	}
	return labels
}
