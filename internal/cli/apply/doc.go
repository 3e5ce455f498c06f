// Package apply has the commands that change which trees a cluster runs: validate, plan, apply, rollout and delete. It also
// has import and schema, which help to write a tree file.
package apply
