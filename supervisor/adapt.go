package supervisor

import (
	"context"
	"fmt"
	"reflect"
	"sync"
)

// This file adapts components that were written for other libraries.

// Service is a component whose method is called Serve: any type that suture can supervise.
type Service interface {
	Serve(ctx context.Context) error
}

// AddService is like AddChild, for a type with a method Serve instead of Run.
func (b *Builder) AddService(id string, s Service) *Builder {
	return b.AddChild(id, OfService(s))
}

// OfService makes a Component of a Service, for Child.Component.
func OfService(s Service) Component { return service{s} }

type service struct{ Service }

func (s service) Run(ctx context.Context) error { return s.Serve(ctx) }

func (s service) describeNil() string { return describeNilComponent(s.Service) }

// OfFunc makes a Component of a function without a context, like those that errgroup.Group runs. Nothing
// can stop such a function, so a supervisor that ends waits until it returns. It suits short work, and
// functions that are stopped by other means.
func OfFunc(f func() error) Component { return untold(f) }

// untold is a component that takes no context, so it cannot be asked to stop.
type untold func() error

func (f untold) Run(context.Context) error { return f() }

// OfActor makes a Component of the two functions of an actor of oklog/run. As in that library, interrupt
// is called once for each call of execute: with the reason when the component must stop, or with the
// error of execute after execute has returned. A restart calls execute again, so execute must recreate
// whatever interrupt closes.
func OfActor(execute func() error, interrupt func(error)) Component { return actor{execute, interrupt} }

type actor struct {
	execute   func() error
	interrupt func(error)
}

func (a actor) describeNil() string {
	if a.execute == nil || a.interrupt == nil {
		return "one of its two functions is nil"
	}
	return ""
}

// Run calls execute in a separate goroutine, so that it can call interrupt while execute runs. A panic
// in either function is a panic of the component.
func (a actor) Run(ctx context.Context) error {
	ended := make(chan End, 1)
	var g sync.WaitGroup
	defer g.Wait() // even if interrupt panics, so that two calls of execute never overlap
	g.Go(func() { Attend(ctx, untold(a.execute), func(end End) { ended <- end }) })
	select {
	case end := <-ended:
		a.interrupt(end.Err)
		return end.Err
	case <-ctx.Done():
	}
	a.interrupt(context.Cause(ctx))
	return (<-ended).Err
}

// nilChecker is an adapter that can check the functions or values that it wraps.
type nilChecker interface {
	// describeNil says what is nil, or returns "" if the component may run.
	describeNil() string
}

var (
	_ nilChecker = service{}
	_ nilChecker = actor{}
)

// describeNilComponent explains why running c would certainly panic, or returns "" if c may run. A nil
// pointer is accepted, since its method may work, unless the method has a value receiver.
func describeNilComponent(c any) string {
	if c == nil {
		return "it has no component"
	}
	if own, ok := c.(nilChecker); ok {
		return own.describeNil()
	}
	v := reflect.ValueOf(c)
	switch {
	case v.Kind() == reflect.Func && v.IsNil():
		return "its function is nil"
	case v.Kind() == reflect.Pointer && v.IsNil() && isComponentType(v.Type().Elem()):
		return fmt.Sprintf("its component is a nil %T", c)
	}
	return ""
}

// isComponentType reports whether t implements Component or Service.
func isComponentType(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[Component]()) || t.Implements(reflect.TypeFor[Service]())
}
