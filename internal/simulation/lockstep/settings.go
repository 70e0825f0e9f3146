package lockstep

import (
	"errors"
	"regexp"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// The names of the tuning parameters.
const (
	journalSetting  = replay.JournalParameter
	tearingSetting  = "tearing"
	dateSetting     = "date"
	tolerateSetting = "tolerate"
)

// Settings are the tuning parameters of every server in simulation.
var Settings = []harness.Setting{
	{Name: journalSetting, Doc: "any fsync also makes earlier directory changes durable", Values: []string{"ordered"}},
	{Name: tearingSetting, Doc: "a power loss discards all unsynced writes, and tears none", Values: []string{"off"}},
	{Name: dateSetting, Doc: "the date on the nodes' clocks, such as 2027-03-01", Check: checkDate},
	{Name: tolerateSetting, Doc: "unsupported system calls that the server can do without, joined by +", Check: checkCalls},
}

func checkDate(text string) error {
	date, err := time.Parse(time.DateOnly, text)
	if err != nil || date.Year() < 1980 || date.Year() > 2200 {
		return errors.New("must be a date between 1980 and 2200, such as 2027-03-01")
	}
	return nil
}

func checkCalls(text string) error {
	if !regexp.MustCompile(`^\w+(\+\w+)*$`).MatchString(text) {
		return errors.New("must be names of system calls joined by +, such as execve+inotify_init1")
	}
	return nil
}
