package daemontest

import (
	"fmt"
	"path/filepath"

	"github.com/selfware/selfware/api/client"
	"github.com/selfware/selfware/internal/test/lab"
	"github.com/selfware/selfware/internal/test/poll"
)

const (
	blogDBVolume   = "blog/db"
	blogHTMLVolume = "blog/html"

	setBackupPassword = "printf " + repositoryPassword + " | sw secret set blog/backup"
)

// loseMachines backs up the blog. Then it loses the database's machine for good, and later all machines.
func (b *blog) loseMachines() {
	b.planned("separate the volumes", b.separateVolumes)
	b.planned("back up", func() {
		requireSame := b.watchProcesses(blogDB, blogWordPress, blogNginx, blogCron)
		b.addBackupKeys(b.serveRepository())
		b.backUpVolumes()
		b.requireWorkingBlog()
		b.backUpVolumes()
		requireSame()
	})
	b.outage("lose the database's machine", b.restoreAfterLostDatabase)
	b.outage("restore into a new cluster", b.restoreFromRepository)
	b.planned("after the restore", b.requireWorkingBlog)
}

// separateVolumes makes sure that the database's machine does not also have the shared folder.
func (b *blog) separateVolumes() {
	home, _ := b.find(blogDB)
	if b.volume(home, blogHTMLVolume).Node == home.Name {
		b.operate("sw move "+blogDB+" --to "+b.other(home), 0)
		b.excuseRequestsInDatabase(home)
		b.requireWorkingBlog()
	}
}

// addBackupKeys turns the comments that import has written into keys with a repository, and applies the tree file.
func (b *blog) addBackupKeys(repository string) {
	// A busy machine needs a longer pause than the default.
	key := fmt.Sprintf(`backup: {schedule: manual, max_pause: 10s, to: "%s", keep: 14d, env: {RESTIC_PASSWORD: {secret: blog/backup}}}`, repository)
	b.operateInProject(fmt.Sprintf("%s; sed -i 's|# backup: .*|%s|' blog.yaml; sw apply blog.yaml --wait", setBackupPassword, key), 0)
}

// backUpVolumes backs up the database and the shared folder. A run that the cluster has started by itself must end first.
func (b *blog) backUpVolumes() {
	for _, path := range []string{blogDB, blogWordPress} {
		b.ask("the end of all runs", func(cl *client.Client) error {
			list, err := cl.Backups(b.T.Context(), "", true)
			for _, job := range list.Jobs {
				if len(job.Runs) > 0 && job.Runs[0].Ended.IsZero() {
					return fmt.Errorf("%s is running: %s", job.Path, job.Runs[0].Reason)
				}
			}
			return err
		})
		b.operate("sw run-job "+path+"/backup", 0)
	}
	b.operate("sw volumes; sw volumes backups", 0)
}

// destroyMachine cuts the power of a machine, and deletes all that its node has stored.
func (b *blog) destroyMachine(n *lab.Node) {
	b.cutPower(n)
	b.sh("rm -r " + n.Dir + " " + filepath.Join(b.stores, n.Name))
}

func (b *blog) restoreAfterLostDatabase() {
	const restore = "volumes restore " + blogDBVolume
	home, _ := b.find(blogDB)
	b.destroyMachine(home)
	b.expect("sw status", restore)
	b.operate("sw status", 0)
	b.operate("sw "+restore+" --yes", 0)

	// The readers keep asking the lost machine too, so their requests cannot show that the blog is back.
	for _, n := range b.RunningNodes() {
		poll.NoError(b.T, "the blog on "+n.Name, func() error {
			_, err := b.articles[0].ReadFrom(b.T.Context(), n.IP)
			return err
		})
		b.requireArticles(n.IP)
	}
	b.addArticle(b.RunningNodes()[0].IP)
	b.backUpVolumes()
}

// restoreFromRepository replaces all machines. The operator still has the project, with its tree file and images, and
// the repository's password.
func (b *blog) restoreFromRepository() {
	for _, n := range b.RunningNodes() {
		b.destroyMachine(n)
	}
	for _, n := range b.Nodes {
		b.connect(n)
	}
	b.formCluster()
	b.expect("sw access ca", "CERTIFICATE")                                      // a new cluster refuses secrets until it has made its keys
	b.operateInProject(setBackupPassword+"; sw apply blog.yaml --wait --yes", 0) // it starts with empty volumes
	b.operate("sw volumes backups", 0)
	for _, volume := range []string{blogDBVolume, blogHTMLVolume} {
		b.operate("sw volumes restore "+volume+" --yes", 0)
	}
	b.waitUntilServing()
	for _, n := range b.Nodes {
		b.requireArticles(n.IP)
	}
}
