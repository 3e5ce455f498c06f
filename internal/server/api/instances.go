package api

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/selfware/selfware/access"
	"github.com/selfware/selfware/api/apitype"
	"github.com/selfware/selfware/fsm"
	"github.com/selfware/selfware/internal/base/textutil"
	"github.com/selfware/selfware/internal/preview"
	"github.com/selfware/selfware/tree"
)

// This file adds, removes and lists the instances of named pools.

type instancesInput struct {
	Written
	Body apitype.InstanceChange
}

func (s *Server) getInstances(ctx context.Context, in *PathInput) (*answer[apitype.Instances], error) {
	return s.answerRead(ctx, in.Asked, func(p *stateReader) (apitype.Instances, error) {
		if t := p.v.Tree(tree.TreeName(in.Path)); t != nil {
			if names, found := t.Names(in.Path); found {
				return apitype.Instances{Names: names}, nil
			}
		}
		return apitype.Instances{}, notFound("there is no named pool %q", in.Path)
	})
}

func (s *Server) changeInstances(ctx context.Context, in *instancesInput) (*answer[apitype.Done], error) {
	change := in.Body
	cmd, err := preview.NamesCommand(change.Path, change.Add, change.Remove)
	if err != nil {
		return nil, err
	}
	if change.Purge {
		return s.purgeInstances(ctx, in)
	}
	present, absent := s.splitByPresence(change.Path, change.Remove)
	note := s.describeVolumesOfNames(change.Path, change.Remove)
	return s.submitAndDescribe(ctx, in.Written, cmd, func(fsm.Result) string {
		return textutil.JoinClauses(describeNameChange(change.Path, change.Add, present, absent), note)
	})
}

// purgeInstances is changeInstances for a request with purge.
func (s *Server) purgeInstances(ctx context.Context, in *instancesInput) (*answer[apitype.Done], error) {
	change := in.Body
	if requestInfoOf(ctx).rights.Role < access.Admin {
		return nil, forbidden("erasing the data of an instance needs the role admin")
	}
	if len(change.Remove) == 0 || len(change.Add) > 0 {
		return nil, badRequest("a request with purge needs names in remove, and none in add")
	}
	present, absent := s.splitByPresence(change.Path, change.Remove)
	cmd := fsm.Command{Type: fsm.TypeNames, Names: &fsm.Names{Path: change.Path, Remove: change.Remove, Purge: true}}
	done, err := s.submitAndDescribe(ctx, in.Written, cmd, func(fsm.Result) string {
		return textutil.JoinClauses(describeNameChange(change.Path, nil, present, absent), s.describePurge(change.Path, change.Remove))
	})
	if err != nil {
		return nil, err
	}
	s.cluster.Machine().View(func(v fsm.View) {
		data, _ := v.FindInstanceData(change.Path)
		done.Body.Volumes = data.VolumesOf(change.Path, change.Remove)
		done.Body.SameNames = listSameNames(v, change.Path, change.Remove)
	})
	return done, nil
}

// splitByPresence sorts names into those that a pool has and those that it lacks.
func (s *Server) splitByPresence(pool string, names []string) (present, absent []string) {
	s.cluster.Machine().View(func(v fsm.View) {
		t := v.Tree(tree.TreeName(pool))
		if t == nil {
			return
		}
		for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
			if instance, found := t.Find(pool + "/" + name); found && instance.Named() {
				present = append(present, name)
			} else {
				absent = append(absent, name)
			}
		}
	})
	return present, absent
}

// describeNameChange says what holds after a change. absent are the names that were to be removed and that the pool did not
// have. They may be mistyped, so the answer lists them.
func describeNameChange(pool string, added, removed, absent []string) string {
	describe := func(verb string, names []string) string {
		names = slices.Compact(slices.Sorted(slices.Values(names)))
		switch len(names) {
		case 0:
			return ""
		case 1:
			return fmt.Sprintf("%s %s the instance %s", pool, verb, names[0])
		}
		return fmt.Sprintf("%s %s these %d instances", pool, verb, len(names))
	}
	text := textutil.JoinClauses(describe("has", added), describe("no longer has", removed))
	if len(absent) > 0 {
		text = textutil.JoinClauses(text, pool+" did not have "+nameWithNoun("name", absent))
	}
	return cmp.Or(text, pool+" is unchanged")
}

// describeVolumesOfNames says that the volumes of some instances outlast their removal. It must be called before the removal.
func (s *Server) describeVolumesOfNames(pool string, names []string) string {
	return s.volumeNote(func(v fsm.View) string {
		var left []string
		for _, name := range names {
			left = append(left, v.VolumesByPath()[pool+"/"+name]...)
		}
		return describeKeptData(slices.DeleteFunc(left, func(name string) bool { return !volumeExists(v, name) || v.VolumeGroup(name).IsShared(name) }))
	})
}

// namedPoolNotes says which names the named pools keep under a new file. A file that lacks such a pool is refused.
func (s *Server) namedPoolNotes(next *tree.Spec) (notes []string) {
	var pools map[string][]string
	s.cluster.Machine().View(func(v fsm.View) {
		if t := v.Tree(next.Name); t != nil {
			pools = t.AllNames()
		}
	})
	for _, path := range sortedKeys(pools) {
		pool, count := next.Pool(path), len(pools[path])
		if pool == nil || !pool.Named || count == 0 {
			continue
		}
		note := path + " keeps its " + textutil.Count(count, "name", "names")
		if count > pool.Max {
			note += fmt.Sprintf(", although max is %d; no name can be added until it has fewer", pool.Max)
		}
		notes = append(notes, note)
	}
	return notes
}
