package deploytest

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
)

// files has the content of each file in a volume, by its name.
type files map[string]string

// volumeModel knows which files the volume of a service may have. Uploads and orders have ledgers instead, because
// visitors add them at any time.
type volumeModel struct {
	route  string   // the path of the site under which the application changes the files
	edited []string // the files that it changes

	possible    []files // what the volume may have now; empty if that is not known
	isRestored  bool    // possible comes from a backup
	sinceBackup []files // what the volume had at the team's last backup, and since then
	backupRun   uint64  // identifies that backup
	rounds      int     // of edits
}

func newVolumeModels() map[string]*volumeModel {
	return map[string]*volumeModel{
		"web": {route: "files/", edited: []string{"logo.png", "avatars/0.png", "notes.txt"}},
		"db":  {route: "db/files/", edited: []string{"settings.ini", "trade-journal", "notes.txt"}},
	}
}

// forgetFiles is for a service that may get another volume.
func (m *volumeModel) forgetFiles() { m.possible, m.sinceBackup, m.isRestored = nil, nil, false }

func (m *volumeModel) recordFiles(now files) {
	m.possible, m.isRestored = []files{now}, false
	if len(m.sinceBackup) > 0 {
		m.sinceBackup = append(m.sinceBackup, now)
	}
}

func (m *volumeModel) recordBackup(run uint64) {
	m.sinceBackup, m.backupRun = slices.Clone(m.possible), run
}

// expectRestore takes the service's latest run of a backup. If the cluster has made a backup by itself, that backup may
// have any state since the team's.
func (m *volumeModel) expectRestore(latestRun uint64) {
	m.possible, m.isRestored = slices.Clone(m.sinceBackup), true
	if latestRun == m.backupRun {
		m.possible = m.possible[:min(1, len(m.possible))]
	}
}

// listDifferences describes each file that is in none of its possible states.
func (m *volumeModel) listDifferences(now files) (differences []string) {
	names := maps.Clone(now)
	for _, state := range m.possible {
		maps.Copy(names, state)
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		explains := func(old files) bool { return old.describeFile(name) == now.describeFile(name) }
		if !visitorsEntry.MatchString(name) && !slices.ContainsFunc(m.possible, explains) {
			differences = append(differences,
				fmt.Sprintf("%s is %s, and was %s", name, now.describeFile(name), m.possible[0].describeFile(name)))
		}
	}
	return differences
}

func (f files) describeFile(name string) string {
	if content, exists := f[name]; exists {
		return fmt.Sprintf("%.100q", content)
	}
	return "missing"
}

// judgeAndEditVolumes compares the volumes with what the last step left, and then lets the application change them.
func (tm *team) judgeAndEditVolumes(takesUploads bool) {
	p, err := tm.visitors.visitSite()
	if err != nil { // the visitors have judged that
		return
	}
	tm.judgeVolume("db", p.Database.Files)
	tm.editVolume(tm.volumes["db"], p.Database.Files)
	if !takesUploads {
		tm.volumes["web"].forgetFiles()
		return
	}
	tm.judgeVolume("web", p.Files)
	tm.editVolume(tm.volumes["web"], p.Files)
}

func (tm *team) judgeVolume(service string, now files) {
	m, r := tm.volumes[service], filesStay
	if m.isRestored {
		r = filesAreRestored
	}
	if len(m.possible) > 0 {
		differences := m.listDifferences(now)
		tm.require(r, len(differences) == 0, fmt.Sprintf("in the volume of %s: %q", service, differences))
	}
	m.recordFiles(now)
}

// editVolume takes each file one step further in a cycle: it is rewritten, left alone, emptied and deleted.
func (tm *team) editVolume(m *volumeModel, before files) {
	now := maps.Clone(before)
	for i, name := range m.edited {
		method := http.MethodPut
		switch (m.rounds + i) % 4 {
		case 0:
			now[name] = fmt.Sprint("edit ", m.rounds)
		case 1:
			continue
		case 2:
			now[name] = ""
		case 3:
			method = http.MethodDelete
			delete(now, name)
		}
		_, err := tm.visitors.askSite(method, m.route+name, now[name])
		tm.require(noPause, err == nil, fmt.Sprintf("cannot change %s: %v", name, err))
	}
	m.rounds++
	m.recordFiles(now)
}
