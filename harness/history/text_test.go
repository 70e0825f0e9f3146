package history

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/klauspost/compress/zstd"
)

func inUTF16(order binary.AppendByteOrder, text string) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

func zipped(t testing.TB, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write([]byte(text)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return out.String()
}

func compressed(t testing.TB, text string) string {
	t.Helper()
	w, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	return string(w.EncodeAll([]byte(text), nil))
}

func TestTextIsReadInEveryEncoding(t *testing.T) {
	const text = "a: ключ 😀\r\n"
	for name, saved := range map[string]string{
		"UTF-8": text, "UTF-8 with a mark": "\ufeff" + text,
		"UTF-16 LE": inUTF16(binary.LittleEndian, "\ufeff"+text), "UTF-16 BE": inUTF16(binary.BigEndian, "\ufeff"+text),
		"UTF-16 LE without a mark": inUTF16(binary.LittleEndian, text), "UTF-16 BE without a mark": inUTF16(binary.BigEndian, text),
	} {
		got, err := ReadText(strings.NewReader(saved), "f")
		if err != nil || string(got) != text {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
	for saved, want := range map[string]string{
		"a\nb: caf\xe9\n": "f:2:7: found the byte 0xe9, expected UTF-8 text",
		"a\x00b":          "f:1:2: found the byte 0x00, expected UTF-8 text",
	} {
		if _, err := ReadText(strings.NewReader(saved), "f"); err == nil || err.Error() != want {
			t.Errorf("%q: %v", saved, err)
		}
	}
	for _, short := range []string{"", "x", "xy", "\ufeff"} {
		if got, err := ReadText(strings.NewReader(short), "f"); err != nil || string(got) != strings.TrimPrefix(short, "\ufeff") {
			t.Errorf("%q: %q, %v", short, got, err)
		}
	}
}

func TestEveryFormatIsReadPackedAndInUTF16(t *testing.T) {
	for text, want := range map[string]string{
		lineInvoke + lineOK: FormatJSONL, elleInvoke + elleOK: FormatJSONL, ednOps("write 3", "read nil"): FormatEDN,
		"INFO  jepsen.util - 3\t:invoke\t:read\tnil\n": FormatLog,
	} {
		plain, _ := read(t, text, ReadOptions{})
		for name, saved := range map[string]string{
			"gzip": zipped(t, text), "zstd": compressed(t, text), "UTF-16": inUTF16(binary.LittleEndian, "\ufeff"+text),
			"both": zipped(t, inUTF16(binary.BigEndian, "\ufeff"+text)),
		} {
			h, format := read(t, saved, ReadOptions{})
			if format != want {
				t.Errorf("%s of %s was read as %s", name, want, format)
			}
			same(t, plain, h)
		}
	}
}

func TestPackedFileThatWasCutShort(t *testing.T) {
	text := string(sampleLines(20_000, 1))
	whole, _ := read(t, text, ReadOptions{})
	for name, packed := range map[string]string{"gzip": zipped(t, text), "zstd": compressed(t, text)} {
		h, _ := read(t, packed[:len(packed)/2], ReadOptions{})
		if len(h.Pairs) == 0 || len(h.Pairs) >= len(whole.Pairs) || !strings.Contains(strings.Join(h.Notes, "\n"), "the compressed file is truncated") {
			t.Errorf("%s: %d operations, notes %q", name, len(h.Pairs), h.Notes)
		}
		damaged := packed[:len(packed)/3] + strings.Repeat("x", 100) + packed[len(packed)/3+100:]
		if _, _, err := Read(strings.NewReader(damaged), "h", ReadOptions{}); err == nil {
			t.Errorf("%s: a damaged file was read", name)
		}
		if _, _, err := Read(strings.NewReader(packed[:12]), "h", ReadOptions{}); !errors.Is(err, ErrEmpty) {
			t.Errorf("%s: of a file with nothing in it: %v", name, err)
		}
	}
}
