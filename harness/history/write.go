package history

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// Write writes the operations of h as jsonl or edn. As jsonl, reading them again gives the same pairs. As edn it is
// what Jepsen, Knossos and Elle read: an operation with a key has the value [key value], as in jepsen.independent.
// Neither has the Strikes and the Notes.
func Write(w io.Writer, h History, format string) error {
	line := AppendJSON
	switch format {
	case FormatJSONL:
	case FormatEDN:
		isBank := slices.ContainsFunc(h.Pairs, func(p Pair) bool { return p.F == "transfer" })
		line = func(dst []byte, op Op) []byte {
			if isBank {
				op.Value = asBankMap(op)
			}
			return appendEDN(dst, op)
		}
	default:
		return fmt.Errorf("unknown format %q (expected %s)", format, strings.Join(WriteFormats(), ", "))
	}
	lines := make([]Op, 0, 2*len(h.Pairs))
	for i := range h.Pairs {
		p := &h.Pairs[i]
		if lines = append(lines, p.begin()); p.End >= 0 {
			lines = append(lines, p.finish())
		}
	}
	slices.SortStableFunc(lines, func(a, b Op) int { return cmp.Compare(a.Index, b.Index) })
	out := bufio.NewWriterSize(w, 64<<10)
	for _, op := range lines {
		_, _ = out.Write(line(out.AvailableBuffer(), op)) // Flush returns the first error
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("cannot write the history: %w", err)
	}
	return nil
}

// WriteFormats names what [Write] takes.
func WriteFormats() []string { return []string{FormatJSONL, FormatEDN} }

// rawForm is a value that is already EDN.
type rawForm []byte

// asBankMap returns the value of an operation as the checker of jepsen.tests.bank needs it: a transfer has named parts,
// and a read maps accounts to balances. Any other value stays as it is.
func asBankMap(op Op) any {
	if parts, _ := op.Value.([]int64); op.F == "transfer" && len(parts) == 3 {
		return rawForm(fmt.Appendf(nil, "{:from %d, :to %d, :amount %d}", parts[0], parts[1], parts[2]))
	}
	accounts, _ := op.Value.([]any)
	var entries [][]byte
	for _, entry := range accounts {
		account, balance, isEntry := Two(entry)
		if !isEntry {
			return op.Value
		}
		entries = append(entries, appendForm(append(appendForm(nil, account), ' '), balance))
	}
	if entries == nil {
		return op.Value
	}
	return rawForm(fmt.Appendf(nil, "{%s}", bytes.Join(entries, []byte(", "))))
}

// appendEDN appends an operation as Jepsen writes it.
func appendEDN(dst []byte, op Op) []byte {
	dst = fmt.Appendf(dst, "{:index %d, :time %d, :type :%s, :process %d, :f ", op.Index, op.Time, op.Type, op.Process)
	if op.F == kafkaSeek {
		dst = append(appendKeyword(dst, kafkaAssign), ", :seek-to-beginning? true"...)
	} else {
		dst = appendKeyword(dst, op.F)
	}
	dst = append(dst, ", :value "...)
	if op.Key == "" {
		dst = appendForm(dst, op.Value)
	} else {
		var key any = op.Key
		if n, ok := canonical(op.Key); ok {
			key = n
		}
		dst = appendForm(dst, []any{key, op.Value})
	}
	for _, text := range [...]struct{ name, value string }{{"key", op.Key}, {"node", op.Node}, {"error", op.Error}} {
		if text.value != "" {
			dst = appendString(append(dst, ", :"+text.name+" "...), text.value)
		}
	}
	if op.Final {
		dst = append(dst, ", :final? true"...)
	}
	if op.Recovery {
		dst = append(dst, ", :capsize/recovery true"...)
	}
	if op.Revision != 0 {
		dst = strconv.AppendInt(append(dst, ", :rev "...), op.Revision, 10)
	}
	if op.Aborted {
		dst = append(dst, ", :aborted true"...)
	}
	if op.Abandoned {
		dst = append(dst, ", :abandoned true"...)
	}
	if op.ConditionFailed {
		dst = append(dst, ", :unmet true"...)
	}
	if op.Malformed {
		dst = append(dst, ", :malformed true"...)
	}
	if op.RateLimited {
		dst = append(dst, ", :rate-limited true"...)
	}
	if op.Pending {
		dst = append(dst, ", :work-pending true"...)
	}
	if op.Rejected {
		dst = append(dst, ", :request-rejected true"...)
	}
	if op.MatchedAtOnce {
		dst = append(dst, ", :matched-at-once true"...)
	}
	dst = appendText(dst, ", :response-form ", op.Form)
	return append(dst, '}', '\n')
}

// appendForm appends a value. It is as in JSON, of which EDN reads commas as space, but for nil and the names of the
// micro-operations of a transaction.
func appendForm(dst []byte, v any) []byte {
	if raw, isRaw := v.(rawForm); isRaw {
		return append(dst, raw...)
	}
	list, isList := v.([]any)
	switch {
	case v == nil:
		return append(dst, "nil"...)
	case !isList:
		return appendValue(dst, v, 0)
	}
	dst = append(dst, '[')
	for i, e := range list {
		if i > 0 {
			dst = append(dst, ' ')
		}
		if name, _ := e.(string); i == 0 && len(list) == 3 && name != "" && name == microFunction(name) {
			dst = appendKeyword(dst, name)
		} else {
			dst = appendForm(dst, e)
		}
	}
	return append(dst, ']')
}

// appendKeyword appends a name as a keyword where it can be one, and as a string elsewhere.
func appendKeyword(dst []byte, name string) []byte {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	if strings.Trim(name, letters+"-_") != "" || name == "" {
		return appendString(dst, name)
	}
	return append(append(dst, ':'), name...)
}
