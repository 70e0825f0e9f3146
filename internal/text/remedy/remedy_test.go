package remedy

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

type brackets struct{}

func (brackets) Name(s Setting) string { return "[" + s.Flag + "]" }

// lookalikes resemble the parts of a message, its layout, and the markers of Textf.
var lookalikes = []string{"--port", "--port 7", "capsize doctor", "\n  do     ", "<part>", "<part 0>", "<", "%s", "%!", "'", `"`, " ", "é"}

func TestWrappingAndSendingKeepThePartsAndTheInput(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	input := func() (text string) {
		for range random.IntN(5) {
			text += lookalikes[random.IntN(len(lookalikes))]
		}
		return text
	}

	for range 2000 {
		typed := input()
		err := With(Errorf("invalid %s: %s", Set("port"), typed), Textf("try %s or %s, not %q", Set("port", "7"), cmdline.New("doctor"), typed))
		want := fmt.Sprintf("invalid [port]: %s\n  do     try [port] or ./own doctor, not %q", typed, typed)

		for range random.IntN(5) {
			switch more := input(); random.IntN(5) {
			case 0:
				err = fmt.Errorf("%s: %w", more, err)
				want = more + ": " + want
			case 1:
				err = Errorf("%[2]v (%[1]s)", more, err)
				want += " (" + more + ")"
			case 2:
				err = errors.Join(err, errors.New(more))
				want += "\n" + more
			case 3:
				err = Verbatim(err)
			default:
				err = sent(t, err)
			}
		}

		text := Describe(err)
		if got := text.Render("./own", brackets{}); got != want || text.String() != err.Error() || len(text.Sections()) != 2 {
			t.Fatalf("got  %q\nwant %q\nfrom %#v", got, want, text)
		}
	}
}

// sent returns an error as another process receives it.
func sent(t *testing.T, err error) error {
	t.Helper()
	var parts Text
	encoded, failure := json.Marshal(Describe(err))
	if failure = errors.Join(failure, json.Unmarshal(encoded, &parts)); failure != nil {
		t.Fatal(failure)
	}
	return Errorf("%s", Stored(err.Error(), parts))
}

func TestAnotherVerbMakesAnArgumentLiteral(t *testing.T) {
	if got := Textf("%.4s", Set("port")).Render("capsize", brackets{}); got != "--po" {
		t.Errorf("got %s", got)
	}
}

func TestAMessageWithoutItsPartsKeepsItsLabelsAndItsWords(t *testing.T) {
	const message = "it broke\n  why    no disk\n  a  line of a log\n  do     set --port\n         and retry"
	want := []string{": it broke", "why: no disk\n  a  line of a log", "do: set --port\n         and retry"}
	for _, parts := range []Text{nil, Plain(message), Textf("another message about %s", Set("port"))} {
		var got []string
		for _, section := range Stored(message, parts).Sections() {
			got = append(got, string(section.Label)+": "+section.Text.Render("capsize", brackets{}))
		}
		if !slices.Equal(got, want) {
			t.Errorf("with %q, got %q", parts, got)
		}
	}
}
