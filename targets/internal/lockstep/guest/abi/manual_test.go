//go:build linux && amd64

package abi

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

var update = flag.Bool("update", false, "regenerate the tables in the manual")

const (
	page = "../../../../../docs/syscalls.md"
	// marker precedes the tables, which fill the rest of the page.
	marker = "<!-- The rest is generated from targets/internal/lockstep/guest/abi. -->\n"
)

var (
	headings = map[Kind]string{
		Call: "System calls", OpenFlag: "Flags of open", MessageFlag: "Flags of send and recv", SocketOption: "Socket options",
		FcntlCommand: "Commands of fcntl", IoctlRequest: "Requests of ioctl", MemoryAdvice: "Advice for madvise",
		ResourceLimit: "Resource limits", NetlinkRequest: "Netlink requests", Signal: "Signals",
		CloneFlag: "Flags of clone", FutexOperation: "Operations of futex", PrctlOption: "Options of prctl",
		AllocationMode: "Modes of fallocate", RenameFlag: "Flags of renameat2", TransferFlag: "Flags of preadv2 and pwritev2",
		IPProtocol: "IP protocols", NetlinkProtocol: "Netlink protocols",
	}
	treatments = map[Treatment]string{
		Modeled: "modeled", Harmless: "harmless", Optional: "optional", Refused: "refused",
		ReportedLater: "reported later", Reported: "reported",
	}
)

func TestEachValueHasOneRowWithAReason(t *testing.T) {
	for _, table := range [][]Row{Table[:], supervisedOnly} {
		for i := range table {
			row := &table[i]
			if row.Treatment != Modeled && row.Note == "" || (row.Kind == Call) != (row.Handler != Unsupported) {
				t.Errorf("the row of %s needs a note unless it is modeled, and a handler if it is a call", row.Members[0].Name)
			}
			for _, member := range row.Members {
				if first, name := Find(table, row.Kind, member.Value); first != row || name != member.Name {
					t.Errorf("%s has the same value as %s", member.Name, name)
				}
			}
		}
	}
}

func TestTheManualListsTheTable(t *testing.T) {
	testtier.Checkout(t, "../../../../..")
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	introduction, _, _ := strings.Cut(string(text), marker)

	want := introduction + marker + tables(Table[:], "##") + supervisedIntroduction + tables(supervisedOnly, "###")
	if *update {
		err = os.WriteFile(page, []byte(want), 0o644)
	} else if string(text) != want {
		t.Error("docs/syscalls.md is out of date; run: go test ./targets/internal/lockstep/guest/abi -update")
	}
	if err != nil {
		t.Fatal(err)
	}
}

const supervisedIntroduction = `
## Supervised programs

For [a supervised program](simulation.md#requirements), these rows add to those above, and replace them where they have the same name.
`

func tables(table []Row, level string) string {
	var text strings.Builder
	for i, row := range table {
		if i == 0 || row.Kind != table[i-1].Kind {
			fmt.Fprintf(&text, "\n%s %s\n\n| names | treatment | note |\n| --- | --- | --- |\n", level, headings[row.Kind])
		}
		var names []string
		for _, member := range row.Members {
			names = append(names, "`"+member.Name+"`")
		}
		fmt.Fprintf(&text, "| %s | %s | %s |\n", strings.Join(names, ", "), treatments[row.Treatment], row.Note)
	}
	return text.String()
}
