package childpath

import "testing"

func TestPathOfABackupMayLeaveOutSupervisors(t *testing.T) {
	paths := []string{"blog/stage-1/db", "blog/stage-2/backup", "blog/stage-2/web"}
	for name, want := range map[string]string{
		"blog/db/backup": "blog/stage-1/db/backup", "blog/backup": "blog/stage-2/backup", "blog/none/backup": "blog/none/backup",
	} {
		if got, err := addSupervisorsToPath(name, paths); got != want || err != nil {
			t.Errorf("%s: got %s and the error %v, want %s", name, got, err, want)
		}
	}
}
