package composeroute

import (
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/base/lazyregexp"
	"github.com/selfware/selfware/internal/base/site"
)

// maxRuleLength bounds the work for a rule, and the depth of its parentheses.
const maxRuleLength = 8192

const ruleArgument = "(?:`[^`]*`|\"[^\"\\\\]*\")"

var (
	ruleMatcher   = lazyregexp.New(`^(\w+)\s*\(\s*(` + ruleArgument + `(?:\s*,\s*` + ruleArgument + `)*)\s*\)`)
	ruleArguments = lazyregexp.New(ruleArgument)
)

// matcher is a condition in one of Traefik's rules or constraints, such as Host(`a`). A negation has the name "!".
type matcher struct {
	name      string
	arguments []string
}

// ruleParser has the rest of a rule.
type ruleParser struct {
	rest      string
	hasFailed bool
}

// parseRule returns the alternatives of a rule. An alternative applies if all its matchers do. The result is nil if the
// rule cannot be read.
func parseRule(rule string) [][]matcher {
	p := &ruleParser{rest: rule, hasFailed: len(rule) > maxRuleLength}
	alternatives := p.parseOr()
	if p.hasFailed || p.rest != "" || len(alternatives) > site.MaxListed {
		return nil
	}
	return alternatives
}

func (p *ruleParser) skipToken(token string) (found bool) {
	p.rest, found = strings.CutPrefix(strings.TrimSpace(p.rest), token)
	return found && !p.hasFailed
}

func (p *ruleParser) parseOr() [][]matcher {
	alternatives := p.parseAnd()
	for p.skipToken("||") {
		alternatives = append(alternatives, p.parseAnd()...)
	}
	return alternatives
}

func (p *ruleParser) parseAnd() [][]matcher {
	const maxMatchers = 32
	left := p.parseOperand()
	for p.skipToken("&&") {
		var product [][]matcher
		right := p.parseOperand()
		for _, a := range left {
			for _, b := range right {
				if len(product) == site.MaxListed || len(a)+len(b) > maxMatchers {
					p.hasFailed = true
					return nil
				}
				product = append(product, slices.Concat(a, b))
			}
		}
		left = product
	}
	return left
}

func (p *ruleParser) parseOperand() (alternatives [][]matcher) {
	if p.skipToken("!") {
		p.parseOperand()
		return [][]matcher{{{name: "!"}}}
	}
	if p.skipToken("(") {
		alternatives = p.parseOr()
		p.hasFailed = !p.skipToken(")")
		return alternatives
	}
	found := ruleMatcher().FindStringSubmatch(p.rest)
	if found == nil {
		p.hasFailed = true
		return nil
	}
	p.rest = p.rest[len(found[0]):]
	m := matcher{name: found[1]}
	for _, quoted := range ruleArguments().FindAllString(found[2], -1) {
		m.arguments = append(m.arguments, quoted[1:len(quoted)-1])
	}
	if !isListed("Host HostSNI PathPrefix", m.name) {
		return [][]matcher{{m}}
	}
	for _, argument := range m.arguments {
		alternatives = append(alternatives, []matcher{{m.name, []string{argument}}})
	}
	return alternatives
}

// expandRule returns a copy of the route for each alternative of a rule. The obstacles do not quote the rule, because it
// may compare a header with a secret.
func (r Route) expandRule(rule string) (routes []Route) {
	for _, matchers := range parseRule(rule) {
		one, host, prefix := r, "", ""
		for _, m := range matchers {
			switch {
			case m.name == "HostSNI" && host == "":
				host = m.arguments[0]
				one.addObstacle("url cannot express HostSNI in a rule")
			case m.name == "Host" && host == "" && !strings.Contains(m.arguments[0], "*"):
				host = m.arguments[0]
			case m.name == "PathPrefix" && prefix == "" && m.arguments[0] != "":
				prefix = m.arguments[0]
			default:
				one.addGuards(m.name + " in its rule")
				one.addObstacle("url cannot express this use of %.100s in a rule", m.name)
			}
		}
		if host == "" {
			one.addObstacle("its rule names no host")
		}
		one.setAddress(host, prefix)
		routes = append(routes, one)
	}
	switch {
	case routes != nil:
		return routes
	case rule == "":
		r.addObstacle("its host name comes from Traefik's default rule")
	case isListed("${*}", rule):
		r.addObstacle("its rule depends on %.100s, which has no value", rule)
	default:
		r.addObstacle("import cannot read its rule")
	}
	return []Route{r}
}
