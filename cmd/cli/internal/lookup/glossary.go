package lookup

import (
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

func glossaryPage() reference.Page {
	return reference.Page{
		File: "glossary.md", Title: "Glossary", Summary: "capsize's own terms, the names of runs, and environment variables",
		Intro: "capsize uses the vocabulary of Jepsen, and of the papers on linearizability (Herlihy and Wing) and on isolation (Adya). " +
			"These terms are its own, or have a narrower meaning here.",
		Sections: []reference.Section{{Kind: "term", Entries: glossary()}},
	}
}

func term(name, meaning string) reference.Entry {
	return reference.Entry{Name: name, Text: reference.Paragraphs(meaning)}
}

func glossary() []reference.Entry {
	return []reference.Entry{
		term("baseline", "How an application behaved before the first fault. It has recovered when it is like that again."),
		term("call site", "A line of a simulated server that locks a mutex, uses a channel, reads the clock or does I/O, such as "+
			"`wal/wal.go:812`. Under the supervisor, it is a return address. `pause`, `kill`, `unplug`, `stall` and `interrupt` can act "+
			"there, as in `unplug:leader:@wal.go:812`. With `@any`, the seed chooses a site. If no site is reached within 2 s, or "+
			"500 ms for `@any`, the"+
			"fault is injected anyway."),
		term("control", "The same run without its faults. It shows whether a fault was the cause of a difference."),
		term("counterexample", "The few operations that prove a finding."),
		term("decisive moment", "The point in a simulated run after which its violation is likely. `capsize why` finds it."),
		term("detection power", "The fraction of artificial anomalies, planted in copies of a history, that the checker catches. "+
			"It measures whether the run could have revealed a violation."),
		term("environment variables", "`CAPSIZE_OP_TIMEOUT=1s` stands for `--op-timeout 1s`, and likewise for most flags. "+
			"`CAPSIZE_ENV_FILE` lists files that fill in `{env:NAME}`. `CAPSIZE_SANDBOX` names a Linux build of capsize for containers, "+
			"if this one can neither run there nor compile one. capsize also honours `NO_COLOR`, `CLICOLOR_FORCE`, `BROWSER`, Docker's "+
			"variables such as `DOCKER_HOST`, and `TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX` for a mirror."),
		term("evidence", "A measurement that shows that a fault took effect, such as the number of blocked packets."),
		term("failover time", "The time that a cluster needs to accept writes again after it loses a node."),
		term("final reads", "Reads of every key after all faults have been healed."),
		term("finding", "Something that went wrong: an anomaly, a crash, a failed check or a failure to recover."),
		term("future", "A replay that matches a simulated run up to some moment, and uses different random numbers from then on."),
		term("guarantee", "A property that capsize checks. A target promises it, or you require it."),
		term("heal", "To end a fault, for example by restoring the network or restarting a node."),
		term("history", "The record of all operations in a run, with their times and results."),
		term("identity", "The name by which capsize recognizes a failure from one nightly run to the next. It is the kind of an "+
			"anomaly, the message and the function of a crash, or the cause of an inconclusive run."),
		term("inconclusive", "A run is inconclusive if it shows neither that the guarantees held nor that they were broken. Its "+
			"verdict is `UNKNOWN`."),
		term("indeterminate", "An operation is indeterminate if its client cannot know whether it took effect, as after a "+
			"timeout. The history calls it `info`."),
		term("ladder", "The list of a datastore's safer settings. A comparison tests them in addition to the default setting."),
		term("lane", "A sequence of faults that never overlap."),
		term("latest", "The name of the most recent run, just as `latest-failed` is that of the most recent violation. Wherever "+
			"a command takes a run, you can also give its directory, the four characters at the end of that name, a zip file from "+
			"`capsize export`, or `origin/nights:runs/NAME` for a run on a branch."),
		term("load", "The phase of a run in which clients work and faults are injected."),
		term("long outage", "An outage of the healthy majority that exceeds the expected failover time by half, and by at least "+
			"5 s, although the fault affects only a minority. It causes a warning, and does not change the verdict."),
		term("member", "A service of a Compose project into which capsize injects faults."),
		term("model", "A datatype's sequential specification, such as that of a register, against which a history is checked."),
		term("nemesis", "The part of capsize that decides which faults are injected, and when."),
		term("plan", "A YAML file that describes a test."),
		term("planted bug", "A deliberate bug in a built-in target, which tests capsize itself."),
		term("process", "A client that performs one operation at a time, as in Jepsen. After an indeterminate operation, it "+
			"continues under a new number."),
		term("role", "A group of nodes that run the same server."),
		term("routed", "The clients of a routed target, such as Redis, send each request to the server that is responsible for "+
			"it. Reports then say \"a client of n4\", and draw no conclusion about the data on n4."),
		term("search", "A series of simulated runs with different seeds."),
		term("selector", "The part of a fault's name that chooses the nodes, such as `leader` in `kill:leader`."),
		term("setting", "A named configuration of a target, such as `redis/wait`. The `settings` of a nightly plan are "+
			"unrelated."),
		term("shard", "One machine's part of a nightly run."),
		term("supervisor", "The simulator for programs in any language. It intercepts their system calls."),
		term("swarm", "A test in which each seed chooses a few kinds of fault, and also the workload, the size of the cluster, "+
			"the rate and the tuning parameters."),
		term("trust", "Your permission to run the commands of a plan or a Compose file. It applies in the current directory, and "+
			"ends when the commands change. capsize stores it in `capsize/trusted` in your configuration directory.\n\n"+
			"A plan for a built-in target needs trust only if it sets an environment variable other than these: "+
			reference.Code(plankey.HarmlessVariables()...)+"."),
		term("verdict", "The result of a run."),
		term("violation", "A finding that breaks a promised or required guarantee."),
		term("weak run", "A run that is inconclusive because it tested too little, for example because few operations succeeded."),
		term("write outage", "The longest time without an acknowledged write on the nodes that a fault spared, in which requests "+
			"failed or waited."),
	}
}
