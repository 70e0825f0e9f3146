// Package host is the directory of capsize's access to the machine on which it runs. It has no code of its own.
//
//   - The user's files and variables: projectdir, inputfile, envfile, git and secret.
//   - The user's commands: gorun, buildscript and subprocess.
//   - What capsize keeps: store for the directories of runs, filelock, modcache and pin.
//   - The machine's limits: memory, cpuwait and userns.
package host
