package importer

import "github.com/selfware/selfware/tree"

// Some keys make a container behave as under Docker. A service that runs without such a key does not get it: the key would
// restart the service, which may also rely on what it has.

// findRunningProgram returns the program of the service in the running tree, or nil if the service has no container there.
func (s *composeService) findRunningProgram() *tree.Program {
	if !s.p.isFlat() {
		return nil
	}
	if c := s.findRunningChild(); c != nil && c.Program.Container != nil {
		return c.Program
	}
	return nil
}

// mayBehaveAsUnderDocker reports whether the service gets such a key. It does if it is new, or if fitsRunning accepts its running
// program.
func (s *composeService) mayBehaveAsUnderDocker(fitsRunning func(*tree.Program) bool) bool {
	running := s.findRunningProgram()
	return running == nil || fitsRunning(running)
}

// isBelowLevel9 reports whether the cluster is known to refuse the keys of that level. The conversion then leaves out those that
// protect nothing yet, so that an unchanged project can be deployed during an upgrade.
func (p *composeProject) isBelowLevel9() bool {
	if !p.isFlat() || p.flat.fetchLevel == nil {
		return false
	}
	level, err := p.flat.fetchLevel()
	return err == nil && level < 9
}
