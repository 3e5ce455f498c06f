package compat

// This file checks the Compose project and the job of versions 0.5 to 0.9. Both have encrypted values.

func checkBlog(s stored) {
	s.checkBlogPassword("second-password")
	s.checkPlanIsEmpty("compose.yaml")
}

// rollBackBlog brings back the previous values without running the migration again, and then restores the volume's backup.
func rollBackBlog(s stored) {
	s.command("rollout", "revert", "blog")
	waitForEndOfUpdate(s.Cluster, "blog")
	s.checkBlogPassword("first-password")
	s.command("volumes", "restore", "blog/data", "--yes")
	waitForOutput(s.Cluster, "blog/db", "first-password\n", "cat /data/migrations")
}

// checkBlogPassword checks that both servers have this password, and that no further migration has run.
func (s stored) checkBlogPassword(password string) {
	s.T.Helper()
	waitForOutput(s.Cluster, "blog/db", "primary "+password+"\n", "echo $HOSTNAME $PASSWORD")
	s.checkPrivateCA("17343", "blog.test", password+" from-env-file\nfrom-secret\n")
	waitForOutput(s.Cluster, "blog/db", "first-password\nsecond-password\n", "cat /data/migrations")
}

// checkUploads checks an upload beside a tracked file. Version 0.6 mounted that file on top of the volume, and later
// versions copied it.
func checkUploads(s stored) {
	waitForOutput(s.Cluster, "blog/web", "tracked\nuploaded\n", "cat /pictures/default.txt /pictures/upload.txt")
}

// checkFirstContent checks that a tracked file keeps its change in a volume, and is copied into a scratch folder.
func checkFirstContent(s stored) {
	waitForOutput(s.Cluster, "blog/web", "changed\ntracked\n", "cat /pictures/logo.txt /cache/manifest.txt")
}

// checkScratchFolder checks a tracked file that is listed as scratch, which version 0.7 turned into an empty folder.
func checkScratchFolder(s stored) {
	waitForOutput(s.Cluster, "blog/web", "folder\n", "ls /state.txt/ && echo folder")
}

func checkScratchFile(s stored) { waitForOutput(s.Cluster, "blog/web", "tracked\n", "cat /state.txt") }

// checkCorrection checks that the update of compose.draft.yaml is still a halted correction of its first deploy.
func checkCorrection(s stored) {
	if r := rolloutOf(s.Status(), "draft"); r == nil || r.Status != "halted" || !r.Correction {
		s.T.Errorf("the update of draft is %+v, want a halted correction", r)
	}
	s.checkPlanIsEmpty("compose.draft.yaml")
}

// rollBackJob checks the encrypted values of the last two revisions of jobs.yaml.
func rollBackJob(s stored) {
	checkPassword := func(want string) {
		s.T.Helper()
		if out := s.command("run-job", "jobs/print"); out != want+"\n" {
			s.T.Errorf("the job printed %q, want %s", out, want)
		}
	}
	checkPassword("second-password")
	s.checkPlanIsEmpty("jobs.yaml")
	s.command("rollout", "revert", "jobs")
	checkPassword("first-password")
}
