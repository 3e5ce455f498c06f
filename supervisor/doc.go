// Package supervisor keeps the goroutines of a program running, by the rules of OTP's supervisor.
//
// A component is a type with a method Run(ctx) error, or a ComponentFunc. It runs until ctx is done.
// If it returns, panics or ends with runtime.Goexit before that, it is started again:
//
//	sup, err := supervisor.New("shop").
//		AddChild("mail", supervisor.ComponentFunc(mail)).
//		AddChild("web", supervisor.ComponentFunc(web)).
//		Build()
//	...
//	err = sup.Run(ctx) // until ctx is done, or a component fails too often
//
// The first example is a whole program, and docs/guides/go-library.md explains more of them.
//
//   - Restarts: by default the back-off starts at 1 s and doubles up to 60 s, and a child may restart 5
//     times in 60 s. After that the supervisor gives up: it stops all children and ends or, if it is the
//     child of another supervisor, restarts. See Builder.WithRestartPolicy, WithStrategy and Child.
//   - Log: failures, restarts and components that do not stop are logged to slog.Default(). See
//     Builder.WithLogger. Builder.WithEvents is for metrics.
//   - Errors: the error of Run wraps the error or *PanicError of the component that made the supervisor
//     give up, and the errors of components that failed while they stopped. Use errors.Is and errors.As
//     to find them.
//   - Stops: the last child stops first. A component has 10 s to return (Child.Grace), and WithGrace
//     gives it a context to clean up with. A goroutine cannot be killed, so Run waits for a component
//     that ignores its context, unless you set Builder.WithStopTimeout.
//   - Supervisor.Start returns a Handle. Use it to wait until all children are up (Ready), to read the
//     state of a child, and to add, remove, stop or restart a child. A component gets the handle from Self.
//   - Health: Child.Check runs a check of package health beside a component, and restarts the component if it fails.
//   - Types with a method Serve, functions without a context, and actors of oklog/run can be components
//     too: see AddService, OfFunc and OfActor.
//
// # Promises to components
//
//   - At most one goroutine per child runs its component, whatever happens. A component that ignores its
//     context for longer than its grace period is logged (EventStuck) and counts as killed: other
//     children no longer wait for it to stop, but the child itself restarts only when the component has
//     returned. In one_for_all and rest_for_one supervisors, later siblings start only when that child
//     is up again; Handle.Children and Handle.Why name the child that they wait for. Children that
//     already run, and children of one_for_one supervisors, are not affected.
//   - A panic or a runtime.Goexit is a crash of that child, and the log has the stack of a panic. An
//     error whose Error method panics, such as a nil pointer that was returned as an error, is a crash
//     too. The goroutine that owns the tree never runs code of a component.
//   - A child is stopped if its heartbeat is late, if its Check fails, or if Handle.Send reports that it
//     crashed or exited. Once the component has returned, the child counts as ended for that reason.
//   - If the tree orders several things at the same time, the stops come first, beginning with the last
//     child. The starts follow, beginning with the first child.
//   - Unless WithStopTimeout is set, every component has returned and no goroutine is left when
//     Handle.Wait returns. Only health.Config.Run may leave a check behind that ignores its context.
//   - The supervisor waits neither for its logger nor for the channel of WithLog. Entries that do not
//     fit are dropped and counted. The functions of WithEvents get every entry.
//
// # For users of the Rust crate
//
// Supervisor::builder() is New here, with_strategy is WithStrategy and so on, and handle.tx.send(event) is Handle.Send.
// Health checks and circuit breakers have their own packages, with the same names as in Rust. Policies can be stored as
// JSON, where all durations are in nanoseconds, including max_seconds. UnmarshalRustJSON reads the crate's JSON.
//
// # See also
//
// Package supervisor/core has the rules, which are the same in a cluster, and lists how they differ from OTP's.
// docs/reference/go-library.md has a comparison with suture.
package supervisor
