package api

import (
	"context"
	"time"

	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/view"
)

// Stored answers some reads of package client from a state that no node serves, such as that in a data dir.
type Stored struct{ Machine *fsm.Machine }

func stored[T any](s Stored, see func(*picture) (T, error)) (body T, err error) {
	s.Machine.View(func(v fsm.View) { body, err = see(&picture{v: v, names: namesOf(v)}) })
	return body, err
}

// Status is as of the last entry. It knows no leader and no voters.
func (s Stored) Status(context.Context) (Status, error) {
	return stored(s, func(p *picture) (Status, error) {
		st := p.status()
		st.Cluster.AsOf = time.UnixMilli(p.v.Wall()).UTC()
		return st, nil
	})
}

// Problems lists what was wrong then.
func (s Stored) Problems(context.Context) (view.Overview, error) {
	return stored(s, func(p *picture) (view.Overview, error) { return view.Summarize(p.v, view.Reports{}, p.v.Clock()), nil })
}

// Why returns the decisions about a path.
func (s Stored) Why(_ context.Context, path string) (Why, error) {
	return stored(s, func(p *picture) (Why, error) { return p.why(path) })
}

// Spec returns the file of a tree.
func (s Stored) Spec(_ context.Context, name string) (string, error) {
	return stored(s, func(p *picture) (string, error) {
		t, _, err := p.find(name)
		if err != nil {
			return "", err
		}
		return string(spec.Format(t.Spec())), nil
	})
}

// Events returns the latest events, whatever the position is.
func (s Stored) Events(_ context.Context, _ string, limit int) ([]Event, error) {
	return stored(s, func(p *picture) (events []Event, _ error) {
		records, _ := p.v.Records(0, -1, fsm.MaxRecords)
		for _, r := range records[max(0, len(records)-limit):] {
			events = append(events, p.event(r))
		}
		return events, nil
	})
}
