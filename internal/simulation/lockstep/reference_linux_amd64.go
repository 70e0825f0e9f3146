package lockstep

import (
	"github.com/capsize-dev/capsize/internal/simulation/guest/abi"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/reference"
)

const systemCallsIntro = `This page lists everything that the kernel of [a simulated server](../simulation.md) accepts. The sections for supervised programs add
to those for Go servers, and replace rows with the same name.

| treatment | meaning |
| --- | --- |
| modeled | It has the same effect as on Linux. |
| harmless | It has no effect, and the note says why a correct server cannot depend on one. |
| optional | It fails, as it does on the common Linux systems that the note names. A server needs a fallback, so findings still count. |
| refused | It fails although Linux would serve it. Any later finding is unconfirmed, and the report then names the call. |
| reported later | It has no effect, and is reported once that could matter. |
| reported | It has no effect, and is reported at once. So is any flag or option that this page does not list. |

A system call that this page does not list fails with ENOSYS, and no later finding counts as a violation. If you know that the server works
without the call, name it as in ` + "`--tuning tolerate=inotify_init1`" + `. In a Go server, assembly code that makes a system call directly bypasses
the simulator, but not the sandbox.`

// Reference returns the page of the system calls.
func Reference() []reference.Page {
	supervisedOnly := abi.Supervised[:len(abi.Supervised)-len(abi.Table)]
	return []reference.Page{{
		File: "syscalls.md", Title: "System calls in simulation", Summary: "what a simulated server can use", Intro: systemCallsIntro,
		Sections: append(sectionsOf(abi.Table[:], ""), sectionsOf(supervisedOnly, " under the supervisor")...),
	}}
}

func sectionsOf(table []abi.Row, suffix string) (sections []reference.Section) {
	kinds := map[abi.Kind]string{
		abi.Call: "system call", abi.OpenFlag: "open flag", abi.MessageFlag: "send or recv flag", abi.SocketOption: "socket option",
		abi.FcntlCommand: "fcntl command", abi.IoctlRequest: "ioctl request", abi.MemoryAdvice: "madvise flag",
		abi.ResourceLimit: "resource limit", abi.NetlinkRequest: "netlink request", abi.Signal: "signal", abi.CloneFlag: "clone flag",
		abi.FutexOperation: "futex operation", abi.PrctlOption: "prctl option", abi.AllocationMode: "fallocate mode",
		abi.RenameFlag: "renameat2 flag", abi.TransferFlag: "preadv2 or pwritev2 flag", abi.IPProtocol: "IP protocol",
		abi.NetlinkProtocol: "netlink protocol",
	}
	treatments := map[abi.Treatment]string{
		abi.Modeled: "modeled", abi.Harmless: "harmless", abi.Optional: "optional", abi.Refused: "refused",
		abi.ReportedLater: "reported later", abi.Reported: "reported",
	}
	for i, row := range table {
		if i == 0 || row.Kind != table[i-1].Kind {
			kind := kinds[row.Kind]
			sections = append(sections, reference.Section{Title: prose.UpperFirst(kind) + "s" + suffix, Kind: kind + suffix, IsTable: true})
		}
		entry := reference.Entry{
			Name:  row.Members[0].Name,
			Facts: []reference.Fact{{Label: "treatment", Text: treatments[row.Treatment]}, {Label: "note", Text: row.Note}},
		}
		for _, member := range row.Members[1:] {
			entry.OtherNames = append(entry.OtherNames, member.Name)
		}
		section := &sections[len(sections)-1]
		section.Entries = append(section.Entries, entry)
	}
	return sections
}
