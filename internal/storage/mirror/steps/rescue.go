package steps

// nextAfterRescue handles a home whose freeze the guard has ended. Its copy has every confirmed write, so it need not wait for
// its standby as a restarted home does.
func nextAfterRescue(t Task, l Local) Step {
	switch {
	case l.IsPrimary:
		return runCommands(GiveUp)
	case t.IsFailoverDue:
		return Step{} // a Drop would keep the standby from taking over
	}
	return nextWithOnlyCopy(t, l)
}
