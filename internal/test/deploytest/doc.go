// Package deploytest searches for faults between the features of Compose deploys. It draws histories of what a team
// does to a project, and plays each on three real nodes in a network namespace, through the command line and HTTP.
// Run it with "make test-deploys", as root.
//
// # Histories
//
// A history is a list of steps, such as "commit uploads=named; backup; drain web". Any list is valid: a step that is
// not possible, such as a restore without a backup, does nothing. The steps are:
//
//	project CHOICE...      choose the project; only before the first commit
//	commit CHANGE...       commit, and deploy with --safe; accept listed risks, and repair a failure
//	rollback               return to the previous revision that worked
//	scale to=N             change the number of instances of web
//	secret                 set a new value
//	console                leave a command of exec --new running
//	staging                deploy a second tree, from the backup if there is one; or purge that tree
//	backup                 back up the uploads and the database
//	restore web|db         restore the volume of a service
//	drain web|db           drain the node of a service, and undrain it
//	lose web|db [restore]  kill that node, perhaps follow the advice to restore, and start it again
//	reboot web|db          stop that node with SIGTERM, and start it again
//	restart web|db|all     restart a service, or web, db and the worker
//	stop SERVICE           stop web, db, worker or side; most later steps first start web and db again
//	start                  start all stopped services
//	upgrade [from=N]       upgrade each node, beginning with node N, and turn on the new level
//	upgrade hold           upgrade each node, but keep the level until the next step "upgrade"
//
// The choices of a project are, with the default first:
//
//	site=url|port            web has a URL, or only a published port
//	side=none|works|fails    a service that nothing needs; it may crash at each start
//	health=off|on            web has a health check
//	database=named|folder    db keeps SQLite in a volume of Compose, or in a data folder with tracked files
//	revert=on|off            auto_revert
//
// The changes of a commit are:
//
//	code, setting, db, url           a new image, a variable of the application or the database, another host name
//	back                             return to an older commit
//	uploads=none|named|folder|own    no volume, a volume of Compose, a data folder, a volume in x-selfware
//	track=logo.png|avatars/0.png|2   add a file to the folder of the uploads; 2 is also the name of an upload
//	data=app.db-wal|trade-journal    add the log of a developer's database, or an ordinary file, to the data folder
//	worker=shares|apart              whether the worker mounts the uploads
//	backups=on|off                   whether the uploads have backups
//	replicas=none|1|2|3
//	order=none|start_first|stop_first
//	web=crashes|hangs|errors|slow
//	migration=fails|hangs|slow
//	side=reruns                      also change a side service that fails, so that it fails during the update
//	meanwhile=commit|rollback|scale  what a colleague does during a slow migration
//	meanwhile=loss                   kill the node of a slow migration, and start it again
//
// With the word "late" in a commit or a loss, the team notices an outage only after 90 s. With "fix" in a commit, it
// deploys the correction without first rolling back a halted update.
// With "old" in any step, it uses the previous version's command.
//
// After each step, the application rewrites, empties and deletes files in its volumes, including tracked files.
//
// # Rules
//
//  1. Every instance reads every confirmed upload, unless the team has accepted a listed risk to it, or has restored or
//     rolled back past it. "scale" may add replicas that have separate volumes.
//  2. With healthy nodes and versions, the site pauses only while a service that stops first restarts, moves or is
//     restored, and for less than 45 s. A faulty migration is no excuse, nor is a version that starts first and never listens.
//  3. After "apply --wait" exits with 0, that version serves, though its pages may have errors. "status --check" fails once a
//     site that has served has been down for 90 s.
//  4. No deploy or rollback interrupts a migration, and no two runs overlap. A version starts after its migration has succeeded.
//  5. After a failure, the first advised remedy and a corrected commit bring the site back. If a migration that hangs holds
//     the correction up, the team follows that deploy's advice too.
//  6. Repeating a successful apply at once restarts nothing. Neither does an upgrade, or an unchanged apply after it.
//  7. No step makes a volume differ from what its service left, or after a restore from the backup. Not even a tracked
//     file returns. The database keeps its confirmed rows.
//  8. An update that breaks a service that served is rolled back, or halted for a reason in the manual. The advised
//     "rollout revert" then works.
//  9. --safe accepts a commit that changes only images and variables, unless the last deploy has warned of a tracked file.
//  10. A script without --yes is refused if it lacks .env, or if its commit takes the uploads away.
//
// A valid command must also succeed, which is reported as rule 0. The output ends with how often each rule was judged, and
// a run of at least the suite's size fails if a count is zero, even if a busy machine has skipped some histories. A failure
// prints its seed and the steps that repeat it. bin/test-deploys then has the nodes' logs, and story.log with all
// commands, starts and stops.
//
// The images come from files, the URL has no HTTPS, and backups stay on the nodes. There are no builds and no mirrors.
// The nodes use the profile wan.
//
// # Variables of make
//
// By default, the suite plays the seeds 1 to 24, and a fixed history in which an update halts and the site stays down.
//
//	FOR=1h                     play fresh seeds for that long
//	SEED=7 SEEDS=1             play one seed
//	STEPS='backup; drain web'  play these steps
//	SHRINK=1                   play a failed history again without each of its steps, to find a shorter list
//	BINARY=FILE                use another selfware-node
//	PREVIOUS=FILE              begin on FILE, and upgrade at a drawn step
//	AT_ONCE=2                  play two histories side by side, instead of six
//
// With PREVIOUS, the nodes are upgraded one by one, and some later steps still use the old command. Every failure from
// the upgrade on counts. If the previous version breaks a rule before that, the history is played again with the upgrade
// just before the step that failed.
//
// # Busy machines
//
// Most verdicts rest on the order of events. A slow migration and a console last until the site answers, so a site that
// waits for them stays down for much longer than a slow restart takes, and one generous limit tells the two apart.
package deploytest
