package fsm

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/selfware/selfware/tree"
)

// This file finds out which level a command needs. A field that is newer than level 0 has its
// level in a tag, `level:"2"`. A type that has newer values implements Leveled. So the leader
// knows what it may write into the log. If a user asks for something that needs a higher level
// than the cluster has, it is refused (Needs). If a newer node reports something like that about
// itself or its children, it is left out (Lower), since the cluster cannot store it yet.

// Need is a part of a command that older nodes may not understand.
type Need = tree.Need

// Leveled is for types in a command that have values which need a level.
type Leveled interface {
	// NeedsLevel returns the zero Need if level 0 is enough.
	NeedsLevel() Need
}

// Needs returns the part of the command that needs the highest level; the zero Need if level 0 is
// enough.
func (c *Command) Needs() (most Need) {
	inCommands.walk(reflect.ValueOf(c).Elem(), func(n Need, _ reflect.Value) {
		if n.Level > most.Level {
			most = n
		}
	})
	return most
}

// Lower removes the fields that are newer than a level from the command. It does not change what
// c points to, since others may read that.
func (c *Command) Lower(level int) error {
	if c.Needs().Level <= level {
		return nil
	}
	own := Command{}
	data, err := encMode.Marshal(c)
	if err == nil {
		err = decMode.Unmarshal(data, &own)
	}
	if err != nil {
		return fmt.Errorf("cannot copy a command: %w", err)
	}
	inCommands.walk(reflect.ValueOf(&own).Elem(), func(n Need, field reflect.Value) {
		if n.Level > level && field.IsValid() {
			field.SetZero()
		}
	})
	*c = own
	return nil
}

// levels says for a type whether anything in it needs a level. A walk skips all other types, so
// it costs nothing for what a command does not use.
type levels map[reflect.Type]bool

var inCommands = levelsOf(reflect.TypeFor[Command]())

// walk calls found for everything in v that is set and needs a level: for a field with its value,
// and for a value that is Leveled without.
func (l levels) walk(v reflect.Value, found func(Need, reflect.Value)) {
	if !l[v.Type()] {
		return
	}
	if says, ok := v.Interface().(Leveled); ok && v.Kind() != reflect.Pointer {
		if n := says.NeedsLevel(); n.Level > 0 {
			found(n, reflect.Value{})
		}
	}
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			l.walk(v.Elem(), found)
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			l.walk(v.Index(i), found)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if level := levelOf(f); level > 0 && !v.Field(i).IsZero() {
				found(Need{What: strconv.Quote(keyOf(f)), Level: level}, v.Field(i))
			}
			l.walk(v.Field(i), found)
		}
	}
}

func levelOf(f reflect.StructField) int {
	level, _ := strconv.Atoi(f.Tag.Get("level"))
	return level
}

// keyOf returns the name of a field in a tree file: that in JSON, unless it has a tag `key`.
func keyOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return cmp.Or(f.Tag.Get("key"), name, f.Name)
}

// levelsOf finds the types at and below t that need a level. Types can contain themselves, as
// children do, so it searches until it finds nothing more.
func levelsOf(t reflect.Type) levels {
	l := make(levels)
	for found := true; found; {
		found = false
		for _, t := range below(t, nil) {
			if !l[t] && l.at(t) {
				l[t], found = true, true
			}
		}
	}
	return l
}

// at reports whether t needs a level itself, or contains a type that is known to.
func (l levels) at(t reflect.Type) bool {
	if t.Implements(reflect.TypeFor[Leveled]()) {
		return true
	}
	if t.Kind() == reflect.Struct {
		for i := range t.NumField() {
			if f := t.Field(i); f.IsExported() && (levelOf(f) > 0 || l[f.Type]) {
				return true
			}
		}
		return false
	}
	return holds(t) && l[t.Elem()]
}

func holds(t reflect.Type) bool {
	return t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Array
}

// below returns t and the types in it, without those in seen.
func below(t reflect.Type, seen []reflect.Type) []reflect.Type {
	for _, s := range seen {
		if s == t {
			return seen
		}
	}
	seen = append(seen, t)
	if holds(t) {
		return below(t.Elem(), seen)
	}
	if t.Kind() == reflect.Struct {
		for i := range t.NumField() {
			if f := t.Field(i); f.IsExported() {
				seen = below(f.Type, seen)
			}
		}
	}
	return seen
}
