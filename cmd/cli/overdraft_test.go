package cli

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
)

func TestNegativeBalancesApplyToABankOfAnyName(t *testing.T) {
	catalogue := everything()
	bank, err := checkers.ByName(catalogue.Models, "bank")
	if err != nil {
		t.Fatal(err)
	}
	ledger := bank
	ledger.Name = "ledger"
	ledger.Checker = func(budget harness.Budget) harness.Checker {
		checker := bank.Checker(budget)
		return harness.CheckerFunc("ledger", checker.Guarantee(), checker.Check)
	}
	catalogue.Models = append(catalogue.Models, ledger)

	var out bytes.Buffer
	a := newApp(catalogue, &out, &out)
	root := a.root()
	root.SetArgs([]string{"check", filepath.Join("testdata", "inputs", "bank-overdraft.edn"), "--model", "ledger", "--negative-balances"})
	if err := root.ExecuteContext(t.Context()); err != nil || a.exit != ExitValid {
		t.Errorf("exit code %d, %v:\n%s", a.exit, err, &out)
	}
}

func TestNegativeBalancesAreRefusedForOtherHistories(t *testing.T) {
	printed, exit := command(t, "check", filepath.Join("testdata", "inputs", "set-remove.edn"), "--negative-balances")
	if exit != ExitUsage || !strings.Contains(printed, "applies only to bank histories") {
		t.Errorf("exit code %d:\n%s", exit, printed)
	}
}
