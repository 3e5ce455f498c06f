package heldport

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/tree"
)

var (
	addressInUse = lazyregexp.New(`(?i)(address|connection|port \d+)( is| was)?( already)? in use|EADDRINUSE|AddrInUse`)
	// namedPort matches the port in 0.0.0.0:80, [::]:80, port 80 and ('127.0.0.1', 80), but not in 12:30 or main.go:80.
	namedPort = lazyregexp.New(`(?i)(?:(?:\d\.\d+\.\d+\.\d+|localhost|[\]:* "']):|\bport[ =:]+|', )(\d{1,5})\b`)
	number    = lazyregexp.New(`\b\d{1,5}\b`)
)

// IsAddressInUse reports whether a line of a program's output says that the program could not listen on a port.
func IsAddressInUse(line string) bool { return addressInUse().MatchString(line) }

// Explain returns the cause and the fix if the worker at path has failed because its node holds its port, and otherwise "".
// file is the revision that the worker ran, and output is the end of the output of that run.
func Explain(file *tree.Spec, path string, output []string) string {
	complaints := slices.DeleteFunc(slices.Clone(output), func(line string) bool { return !IsAddressInUse(line) })
	program := findProgram(file, path)
	if len(complaints) == 0 || program == nil || program.HasOwnNetwork() {
		return ""
	}
	settings := strings.Join(slices.Concat(program.Argv, slices.Sorted(maps.Values(program.Env))), "\n")
	numbers := number().FindAllString(settings, -1)
	held := listHeldPorts(file, path)
	var named []string
	for _, match := range namedPort().FindAllStringSubmatch(strings.Join(complaints, "\n"), -1) {
		named = append(named, match[1])
	}
	if len(named) > 0 {
		// If the settings have the variable instead of the number, they follow the advice already.
		held = slices.DeleteFunc(held, func(h heldPort) bool {
			return h.own != nil && usesVariable(settings, program, h.own) && !slices.Contains(numbers, strconv.Itoa(h.number))
		})
		return adviseOnFirstOf(held, named, program)
	}
	// The program has not said which port it wanted, so its settings must tell.
	held = slices.DeleteFunc(held, func(h heldPort) bool { return h.own == nil || usesVariable(settings, program, h.own) })
	if advice := adviseOnFirstOf(held, numbers, program); advice != "" {
		return advice
	}
	if i := slices.IndexFunc(held, func(h heldPort) bool { return h.own.Listen == 0 }); i >= 0 {
		return "probably " + held[i].advise(program)
	}
	return ""
}

// heldPort is a port on which the nodes listen for a tree.
type heldPort struct {
	number int
	// key is the key of the tree file that has the number: at, publish or url.
	key string
	// own is the worker's port that has the number. If it is nil, owner says what the number belongs to.
	own   *tree.Port
	owner string
}

// listHeldPorts returns the ports of the worker at path, and then the other ports of its tree.
func listHeldPorts(file *tree.Spec, path string) []heldPort {
	var own, others []heldPort
	for _, a := range file.Addresses() {
		for _, h := range []heldPort{{number: a.At, key: "at"}, {number: a.Publish, key: "publish"}} {
			switch {
			case h.number == 0:
			case a.Serves(path):
				h.own = &a.Port
				own = append(own, h)
			default:
				h.owner = a.Path
				others = append(others, h)
			}
		}
	}
	if len(file.Routes()) > 0 {
		others = append(others, heldPort{number: 80, key: "url", owner: "URLs"}, heldPort{number: 443, key: "url", owner: "URLs"})
	}
	return append(own, others...)
}

func adviseOnFirstOf(held []heldPort, numbers []string, program *tree.Program) string {
	for _, h := range held {
		if slices.Contains(numbers, strconv.Itoa(h.number)) {
			return h.advise(program)
		}
	}
	return ""
}

func (h heldPort) advise(program *tree.Program) string {
	switch {
	case h.own != nil:
		return fmt.Sprintf("the node listens on port %d itself, to forward connections: make the program listen on $(%s), "+
			"or give the port %s `listen: %[1]d` and another `%[4]s`", h.number, variableOf(program, h.own), h.own.Name, h.key)
	case len(program.Ports) > 0:
		return fmt.Sprintf("the node listens on port %d itself, for %s: make the program listen on $(PORT), "+
			"or on another port that you name in `listen`", h.number, h.owner)
	}
	return fmt.Sprintf("the node listens on port %d itself, for %s: make the program listen on another port", h.number, h.owner)
}

// variableOf returns the shortest variable that tells a program where to listen for one of its ports.
func variableOf(program *tree.Program, port *tree.Port) string {
	if program.Ports[0].Name == port.Name && !program.HasPortFromEnv() {
		return tree.EnvPort
	}
	return port.Variable()
}

// usesVariable reports whether the command or the variables of a program refer to the variable of one of its ports.
func usesVariable(settings string, program *tree.Program, port *tree.Port) bool {
	return regexp.MustCompile(`\$[({]?(` + variableOf(program, port) + "|" + regexp.QuoteMeta(port.Variable()) + `)\b`).MatchString(settings)
}

// findProgram returns the program of a worker or an instance, or nil.
func findProgram(file *tree.Spec, path string) (found *tree.Program) {
	file.EachProgram(func(child string, p *tree.Program) {
		if strings.HasPrefix(path+"/", child+"/") {
			found = cmp.Or(found, p)
		}
	})
	return found
}
