package template

import (
	"errors"
	"fmt"
	"strconv"
)

// The placeholders of a fetch, besides the key. A template needs one of the first two.
const (
	offsetPlaceholder = "offset"
	afterPlaceholder  = "after" // the offset minus one
	limitPlaceholder  = "limit"
)

// FetchValues returns the values of a fetch of up to limit records, from an offset on.
func FetchValues(key string, from int64, limit int) Values {
	return Values{
		"key": key, offsetPlaceholder: strconv.FormatInt(from, 10), afterPlaceholder: strconv.FormatInt(from-1, 10),
		limitPlaceholder: strconv.Itoa(limit),
	}
}

const hintRecords = "pick the offsets and the values, as in -> .records[].offset, .records[].value"

// records returns the records of a response to a fetch as [offset, value].
func (p *pick) records(r Response, values Values) ([][2]int64, error) {
	if p != nil && p.pattern != nil {
		return p.matchRecords(r.body)
	}
	picked, err := p.from(r, values)
	if err != nil {
		return nil, err
	}
	if p != nil && p.second != nil {
		return p.zipRecords(picked, r, values)
	}

	if text, isString := picked.(string); isString {
		picked = decode(text)
	}
	if elements, _ := picked.([]any); len(elements) > 0 {
		if _, isScalar := scalar(elements[0]); !isScalar {
			return pairRecords(elements)
		}
	}
	return consecutiveRecords(picked, values)
}

// consecutiveRecords reads a list of values, of which the first has the requested offset.
func consecutiveRecords(picked any, values Values) ([][2]int64, error) {
	numbers, err := list(picked)
	if err != nil {
		return nil, unclear{errors.New("expected a list of records"), hintRecords}
	}
	from, _ := strconv.ParseInt(values[offsetPlaceholder], 10, 64) // see FetchValues
	records := make([][2]int64, len(numbers))
	for i, value := range numbers {
		records[i] = [2]int64{from + int64(i), value}
	}
	return records, nil
}

// pairRecords reads elements of the form [offset, value].
func pairRecords(elements []any) ([][2]int64, error) {
	records := make([][2]int64, len(elements))
	for i, element := range elements {
		pair, err := list(element)
		if err != nil || len(pair) != 2 {
			return nil, unclear{errors.New("expected records of the form [offset, value]"), hintRecords}
		}
		records[i] = [2]int64(pair)
	}
	return records, nil
}

// zipRecords pairs the offsets that the first path has picked with the values of the second path.
func (p *pick) zipRecords(picked any, r Response, values Values) ([][2]int64, error) {
	offsets, err := list(picked)
	if err != nil {
		return nil, err
	}
	if picked, err = p.second.from(r, values); err != nil {
		return nil, err
	}
	numbers, err := list(picked)
	if err != nil {
		return nil, err
	}
	if len(offsets) != len(numbers) {
		return nil, fmt.Errorf("it has %d offsets, but %d values", len(offsets), len(numbers))
	}

	records := make([][2]int64, len(offsets))
	for i := range records {
		records[i] = [2]int64{offsets[i], numbers[i]}
	}
	return records, nil
}

// matchRecords reads one record from each match of a regular expression with two groups.
func (p *pick) matchRecords(body string) ([][2]int64, error) {
	var pairs []any
	for _, match := range p.pattern.FindAllStringSubmatch(body, -1) {
		pairs = append(pairs, []any{match[1], match[2]})
	}
	return pairRecords(pairs)
}

// offset reads the result of a write to a log.
func offset(value any) (int64, error) {
	text, _ := scalar(value)
	n, err := integer(text)
	if err != nil || n < 0 {
		return 0, unclear{errors.New("expected the offset of the record"), hintPick}
	}
	return n, nil
}
