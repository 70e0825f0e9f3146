package x86

import (
	"bytes"
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func code(t *testing.T, text string) []byte {
	t.Helper()
	decoded, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return decoded
}

func TestATrapDescribesItsInstruction(t *testing.T) {
	for text, want := range map[string]Instruction{
		"0f 31":          {Kind: RDTSC, Length: 2},
		"0f 01 f9":       {Kind: RDTSCP, Length: 3},
		"0f a2":          {Kind: CPUID, Length: 2},
		"0f c7 f1":       {Kind: RDRAND, Length: 3, Register: 1, Size: 4},
		"49 0f c7 fb":    {Kind: RDRAND, Length: 4, Register: 11, Size: 8},
		"66 41 0f c7 f7": {Kind: RDRAND, Length: 5, Register: 15, Size: 2},
		"f3 0f c7 f8":    {Kind: RDPID, Length: 4, Size: 4},
	} {
		memory := append(code(t, text), 0x90)
		if got, ok := Decode(memory); !ok || got != want {
			t.Errorf("%s is %+v, want %+v", text, got, want)
		}
		if len(want.Trap()) > int(want.Length) {
			t.Errorf("the trap of %s overwrites the next instruction", text)
		}
		copy(memory, want.Trap())
		if got, ok := DecodeTrap(memory); !ok || got != want {
			t.Errorf("the trap of %s is %+v, want %+v", text, got, want)
		}
	}

	if found, ok := DecodeTrap(code(t, "cc 31 c0")); ok {
		t.Errorf("a program's own int3 is taken for %+v", found)
	}
}

func TestLengths(t *testing.T) {
	for name, text := range map[string]string{
		"endbr64":    "f3 0f 1e fa",
		"vzeroupper": "c5 f8 77",
		"shlx":       "c4 e2 f1 f7 44 24 08",
		"vpternlogd": "62 f3 7d 48 25 05 00 10 00 00 ff",
		"vpshufd":    "c5 f9 70 c0 1b",
		"sha256msg1": "0f 38 cc ca",
		"adox":       "f3 48 0f 38 f6 04 25 00 00 00 00",
		"movabs":     "48 b8 0f 31 0f a2 00 00 00 00",
	} {
		instruction := code(t, text)
		if got := length(append(slices.Clone(instruction), 0x90, 0x90)); got != len(instruction) {
			t.Errorf("%s has the length %d, want %d", name, got, len(instruction))
		}
	}
}

func TestOnlyWholeInstructionsAreFound(t *testing.T) {
	// The first three hold the bytes as operands, or across a boundary. cmpxchg16b has the opcode of rdrand.
	text := code(t, "b8 0f 31 0f a2  83 e0 0f 31 c0  c4 e3 79 0f 31 08  48 0f c7 0f  0f 31  48 0f c7 f0  c3")
	want := []Instruction{{Offset: 20, Kind: RDTSC, Length: 2}, {Offset: 22, Kind: RDRAND, Length: 4, Size: 8}}
	for name, functions := range map[string][]function{"with": {{0x1000, 0x1000 + uint64(len(text))}}, "without": nil} {
		if got := scanText(text, 0x1000, functions); !slices.Equal(got, want) {
			t.Errorf("%s unwind information: found %+v, want %+v", name, got, want)
		}
	}
}

// Cryptographic libraries keep large tables between their functions.
func TestATableAmongTheCodeIsNotPatched(t *testing.T) {
	table := make([]byte, 4<<20)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(table) // it never fails
	if bytes.Count(table, []byte{0x0f, 0x31}) < 30 {
		t.Fatal("the table has too few candidates")
	}
	if found := scanText(table, 0, nil); len(found) > 0 {
		t.Errorf("found %+v", found)
	}
}

func TestAnOperandHasItsAddress(t *testing.T) {
	registers := [16]uint64{3: 0x5000, 1: 2}
	for text, want := range map[string]uint64{"48 ff 05 f0 ff ff ff": 0x1000 + 7 - 16, "8b 44 cb 08": 0x5018, "90": 0} {
		if got, canStep := Operand(code(t, text), 0x1000, 0, registers); got != want || !canStep {
			t.Errorf("%s uses %#x, want %#x", text, got, want)
		}
	}
	if _, canStep := Operand(code(t, "0f 05"), 0, 0, registers); canStep {
		t.Error("a system call would be single-stepped")
	}
}

func TestTheScanStopsAtEveryOpcodeThatIsDecoded(t *testing.T) {
	for operands := range 1 << 16 {
		text := []byte{0x0f, byte(operands >> 8), byte(operands)}
		if _, isKnown := Decode(text); isKnown && nextOpcode(text, 0) != 0 {
			t.Errorf("the scan skips % x", text)
		}
	}
}
