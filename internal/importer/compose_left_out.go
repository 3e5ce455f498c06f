package importer

import (
	"path/filepath"
	"slices"
)

// listFilesNotToShip lists the files that Compose itself reads. In a shipped folder, they would restart services at each edit,
// and their passwords would not be encrypted.
func (p *composeProject) listFilesNotToShip() {
	for _, name := range p.Files {
		p.flat.LeftOut = append(p.flat.LeftOut, p.src.absPath(name))
	}
	for _, s := range p.Services {
		for _, f := range s.EnvFiles {
			p.flat.LeftOut = append(p.flat.LeftOut, f.Path)
		}
		for _, secret := range s.Secrets {
			p.flat.LeftOut = append(p.flat.LeftOut, secret.File)
		}
	}
	p.flat.LeftOut = append(p.flat.LeftOut, filepath.Join(p.src.dir, ".env"))
	for _, name := range p.EnvFiles {
		if !slices.Contains(p.flat.LeftOut, name) {
			p.flat.LeftOut = append(p.flat.LeftOut, name)
			p.flat.FormerlyShipped = append(p.flat.FormerlyShipped, name)
		}
	}
}
