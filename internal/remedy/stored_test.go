package remedy

import (
	"errors"
	"slices"
	"testing"
)

func TestDetailsReadsWhatErrorsWrite(t *testing.T) {
	err := With(errors.New("it broke"+WhyLine("no disk")+"\nfrom a log"), "add one\nand retry")

	first, details := Details(err.Error())
	want := []Detail{{Label: "why", Text: "no disk"}, {Text: "from a log"}, {Label: "do", Text: "add one"}, {Text: "and retry", Continues: true}}
	if first != "it broke" || !slices.Equal(details, want) {
		t.Errorf("got %q, %+v", first, details)
	}
	if before, do := CutAdvice(err.Error()); before != errors.Unwrap(err).Error() || do != "add one"+NextLine+"and retry" {
		t.Errorf("got %q and the advice %q", before, do)
	}
}
