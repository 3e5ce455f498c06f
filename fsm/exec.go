package fsm

import "github.com/selfware/selfware/tree"

// Exec records that somebody is about to run a command in the environment of a worker. It changes nothing but the
// event stream.
type Exec struct {
	Path  string     `cbor:"1,keyasint"`
	Epoch tree.Epoch `cbor:"2,keyasint"` // the run of the worker; the command is refused if that run has ended
	// Program is the first word of the command. The arguments are not recorded, because they may hold secrets.
	Program string `cbor:"3,keyasint"`
}

func (s *state) recordExec(e *Exec, by string) Result {
	name := tree.TreeName(e.Path)
	t := View{s: s}.Tree(name)
	if t == nil {
		return Result{Err: ErrUnknownTree}
	}
	child, found := t.Child(e.Path)
	if !found || child.Epoch != e.Epoch {
		return Result{Err: tree.ErrStale}
	}
	sentence := newMessage("exec", plainText(name), plainText(e.Program), plainText(e.Path), plainText(by))
	s.appendRecord(Record{Kind: KindTree, Sentence: s.storedText(sentence)})
	return Result{}
}
