package main

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// chooseMutants returns the mutants that the options select.
func (o *options) chooseMutants(all []mutant) ([]mutant, error) {
	mutants := slices.Clone(all)
	if o.only != "" {
		names := strings.Split(o.only, ",")
		mutants = slices.DeleteFunc(mutants, func(m mutant) bool {
			return !slices.Contains(names, m.fn) && !slices.Contains(names, m.file())
		})
	}
	if o.since != "" {
		changed, err := listChangedFiles(o.since, o.folders)
		if err != nil {
			return nil, err
		}
		mutants = slices.DeleteFunc(mutants, func(m mutant) bool {
			return !slices.ContainsFunc(changed, func(file string) bool {
				return strings.HasSuffix("/"+filepath.ToSlash(m.pos.Filename), "/"+file)
			})
		})
	}
	return o.drawSample(mutants), nil
}

// listChangedFiles returns the files in these folders that differ from a commit, or that git does not track yet.
func listChangedFiles(commit string, folders []string) (files []string, err error) {
	for _, args := range [][]string{
		{"diff", "--name-only", "--relative", commit, "--"},
		{"ls-files", "--others", "--exclude-standard", "--"},
	} {
		out, err := exec.Command("git", append(args, folders...)...).CombinedOutput()
		if err != nil {
			return nil, fmt.Errorf("cannot list the files that have changed since %s: %w: %s", commit, err, out)
		}
		files = append(files, strings.Fields(string(out))...)
	}
	return files, nil
}

// drawSample returns o.sample of the mutants, or all of them.
func (o *options) drawSample(mutants []mutant) []mutant {
	if o.sample <= 0 || o.sample >= len(mutants) {
		return mutants
	}
	if o.seed == 0 {
		o.seed = uint64(time.Now().UnixNano()) % 1e6
	}
	fmt.Printf("%d of %d mutants; the same again: make mutation N=%d SEED=%d\n", o.sample, len(mutants), o.sample, o.seed)
	var chosen []mutant
	for _, i := range rand.New(rand.NewPCG(o.seed, 0)).Perm(len(mutants))[:o.sample] {
		chosen = append(chosen, mutants[i])
	}
	return chosen
}
