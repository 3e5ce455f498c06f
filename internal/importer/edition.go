package importer

import (
	"github.com/selfware/selfware/internal/treefile/expand"
	"github.com/selfware/selfware/spec"
	"github.com/selfware/selfware/tree"
)

// The converters write children for edition 1, except those with an image. This file adjusts them for edition 2, so that each
// imported setting keeps its meaning.

// usesEdition2 reports whether the tree file will have edition: 2.
func (o Options) usesEdition2() bool { return o.Edition == tree.EditionServices }

// adjustForEdition2 switches off the defaults of edition 2 that would change what c does, and removes the
// keys that its defaults replace. c must be valid in edition 1.
func (d *draft) adjustForEdition2(c *child) {
	if !c.hasImage() && d.hasExpandableText(c) {
		c.setKey("expand", "ports", nil)
		c.addRemark("With expand: ports, $(NAME) reaches the program as it is written.")
	}
	if files := c.findKey("env_file"); files != nil && !files.isEmpty() && !c.composeEnvFiles {
		c.setKey("env_format", "plain", nil)
	}
	isRetriedByDefault := !d.isOrdered() || c.group != ""
	if c.anyRetryDelay && isRetriedByDefault && c.valueOf("on_exhausted") == retryAfter(usualRetryDelay) {
		c.setKey("on_exhausted", "", nil)
	}
}

// hasExpandableText reports whether edition 2 would replace a $(NAME) or a $$( in a child.
func (d *draft) hasExpandableText(c *child) bool {
	s, err := spec.Parse("", []byte(d.renderAlone(c).String()))
	if err != nil {
		return false
	}
	worker := s.Children[0]
	if worker.Supervisor != nil { // the child's group
		worker = worker.Children[0]
	}
	return expand.Matters(worker.Program)
}
