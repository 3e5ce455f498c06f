package composedeploy

import (
	"fmt"
	"path"
	"slices"

	"github.com/selfware/selfware/internal/base/cmdline"
	"github.com/selfware/selfware/internal/compose/composedata"
	"github.com/selfware/selfware/internal/risk"
)

// This file lists the mounts that lose at each restart what Compose keeps.

// ListRisksOfLogFolders returns the log folders that each start begins to empty.
func (p *Project) ListRisksOfLogFolders() (risks risk.List) {
	for _, dir := range p.Data.NewLogFolders {
		name := quote(p.relativePath(dir))
		risks.AddHarmful(risk.LostAtRestart, "each start empties the log folder "+name, fmt.Sprintf("add `%s: {%s: data}` to the Compose file, which keeps "+
			"its services on one node; if the logs may be lost, write `scratch` in place of `data`", composedata.Extension, name))
	}
	return risks
}

// ListRisksOfLoneDatabases returns the databases that running services have as single files. The conversion refuses all others.
func (p *Project) ListRisksOfLoneDatabases() (risks risk.List) {
	for _, c := range p.Tree.Children {
		for _, m := range p.listMountsOf(c.ID) {
			if m.IsLoneDatabase {
				risks.AddHarmful(risk.LostAtRestart, fmt.Sprintf("%s has the database %q as a single file, so each restart loses the files beside it, and the rows "+
					"in them", c.ID, p.relativePath(m.Source)), p.adviseMovingDatabase(c.ID, m))
			}
		}
	}
	return risks
}

// listMountsOf returns the mounts of the service that has the worker id.
func (p *Project) listMountsOf(id string) []composedata.Mount {
	if s := p.Services[id]; s != nil {
		return p.Data.Mounts[s.Name]
	}
	return nil
}

// adviseMovingDatabase returns the steps that give a database a volume of its own. Only the running container has all its files.
func (p *Project) adviseMovingDatabase(id string, m composedata.Mount) string {
	volume := "dbdata"
	for n := 2; slices.Contains(listVolumes(p.Tree), volume) || p.isInCluster(volume); n++ {
		volume = fmt.Sprint("dbdata", n)
	}
	flags := p.listNodeFlagsOfProgram(ProgramsByService(p.Tree)[id])
	script := fmt.Sprintf("cd %s && tar -cf - ./%s*", cmdline.Quote(path.Dir(m.Target)), cmdline.Quote(path.Base(m.Target)))
	return fmt.Sprintf("copy it while %s runs but does not write, with `%s -- sh -c %s | %s`; then replace its mount by `%s:/%[5]s`, add "+
		"`volumes: {%[5]s: {}}` to the top of the file, let the program open %q, and deploy once with --yes",
		id, cmdline.Format("exec", p.Tree.Name+"/"+id), cmdline.Quote(script),
		cmdline.FormatWithFlags("volumes import", []string{p.Tree.Name + "/" + volume}, flags...), volume, "/"+volume+"/"+path.Base(m.Target))
}
