package runner

import (
	"reflect"
	"testing"
)

// inheritance says what a hook or an exec probe gets of a field of its child's Spec.
type inheritance string

const (
	inherited inheritance = "inherited"
	cleared   inheritance = "cleared"
	replaced  inheritance = "replaced" // it has a value of its own, or a part of the child's value
)

// specInheritance has a row for each field of Spec. commandSpec must follow the first column. specForChecks and
// execProbeSpec together must follow the second.
var specInheritance = map[string]struct{ hook, probe inheritance }{
	"Key":             {inherited, cleared},
	"Name":            {inherited, inherited},
	"Argv":            {replaced, replaced},
	"Env":             {inherited, inherited},
	"EnvFile":         {inherited, inherited},
	"Dir":             {inherited, inherited},
	"MoreEnvFiles":    {inherited, inherited},
	"ComposeEnv":      {inherited, inherited},
	"EitherEnvFormat": {inherited, inherited},
	"followsStart":    {cleared, replaced}, // for the hook before_start
	"EnvInherit":      {inherited, inherited},
	"Resources":       {inherited, cleared},
	"User":            {inherited, inherited},
	"Group":           {inherited, inherited},
	"Umask":           {inherited, cleared},
	"Limits":          {inherited, cleared},
	"Sandbox":         {inherited, inherited},
	"Secrets":         {inherited, replaced},
	"Folders":         {inherited, inherited},
	"Writers":         {inherited, cleared},
	"Container":       {replaced, replaced},
	"Log":             {replaced, cleared},
	"StopSignal":      {cleared, cleared},
	"SignalsFirst":    {cleared, cleared},
	"Grace":           {inherited, cleared},
	"PIDFile":         {cleared, cleared},
	"NotifySocket":    {cleared, cleared},
	"Memo":            {inherited, cleared},
	"Exclusive":       {inherited, inherited},
	"LeaseOnly":       {inherited, cleared}, // it is about the network, which a probe shares with its child
	"Notify":          {cleared, cleared},
	"Tail":            {inherited, cleared}, // a hook has it even if its child does not
	"MinUptime":       {cleared, cleared},
	"Probe":           {cleared, cleared},
	"Readiness":       {cleared, cleared},
	"Liveness":        {cleared, cleared},
	"Paused":          {inherited, cleared},
	"IsWake":          {inherited, cleared}, // the client also waits for the start hooks
	"Ports":           {inherited, cleared}, // only a child can store descriptors
	"ProxyPorts":      {inherited, cleared}, // only network checks use it
	"Hooks":           {cleared, cleared},
	"privilegedFor":   {cleared, cleared}, // only a privileged hook has it
}

func TestHooksAndProbesInheritWhatIsListed(t *testing.T) {
	var child Spec
	setNonZero(reflect.ValueOf(&child).Elem())
	p := &proc{hooks: &hookState{Spec: &child, Name: beforeStart}}
	hook := p.commandSpec(Hook{Argv: []string{"hook"}})
	probe := execProbeSpec(specForChecks(&child), []string{"probe"})

	fields := reflect.TypeFor[Spec]()
	for field := range fields.Fields() {
		want, ok := specInheritance[field.Name]
		if !ok {
			t.Errorf("Spec.%s is new: decide whether hooks and exec probes inherit it, and add it to specInheritance", field.Name)
			continue
		}
		if got := inheritanceOf(field, &child, hook); got != want.hook {
			t.Errorf("for a hook, Spec.%s is %s, and should be %s", field.Name, got, want.hook)
		}
		if got := inheritanceOf(field, &child, probe); got != want.probe {
			t.Errorf("for an exec probe, Spec.%s is %s, and should be %s", field.Name, got, want.probe)
		}
	}
	for name := range specInheritance {
		if _, ok := fields.FieldByName(name); !ok {
			t.Errorf("Spec has no field %s any more", name)
		}
	}
}

func inheritanceOf(field reflect.StructField, child, derived *Spec) inheritance {
	of := func(s *Spec) reflect.Value { return reflect.ValueOf(s).Elem().FieldByIndex(field.Index) }
	switch {
	case of(derived).IsZero():
		return cleared
	case field.IsExported() && reflect.DeepEqual(of(derived).Interface(), of(child).Interface()):
		return inherited
	}
	return replaced
}

// setNonZero gives v, and everything exported in it, a value other than zero.
func setNonZero(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("child")
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setNonZero(v.Elem())
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		setNonZero(v.Index(0))
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			setNonZero(field)
		}
	}
}
