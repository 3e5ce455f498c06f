package importer

import "github.com/selfware/selfware/tree"

// Some keys make a container behave as under Docker. A service that runs without such a key does not get it: the key would
// restart the service, which may also rely on what it has.

// dockerLevel is the level that those keys need.
const dockerLevel = 8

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

// mayBehaveAsUnderDocker reports whether the service gets such a key. It does if the cluster can store the key, and the service
// is new or fitsRunning accepts its running program.
func (s *composeService) mayBehaveAsUnderDocker(fitsRunning func(*tree.Program) bool) bool {
	if s.p.isFlat() && s.p.flat.isBelowDockerLevel {
		return false
	}
	running := s.findRunningProgram()
	return running == nil || fitsRunning(running)
}
