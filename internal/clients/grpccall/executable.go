package grpccall

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"regexp"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// filesInExecutable returns the descriptors that generated Go code embeds. It finds none in a script or in a file that it cannot read.
func filesInExecutable(path string) []*descriptorpb.FileDescriptorProto {
	program, _ := os.ReadFile(path)
	return append(plainFiles(program), compressedFiles(program)...)
}

// maxDescriptorSize limits what a compressed descriptor expands to.
const maxDescriptorSize = 16 << 20

// compressedFiles finds the descriptors of gogo/protobuf and of old versions of golang/protobuf.
func compressedFiles(program []byte) (files []*descriptorpb.FileDescriptorProto) {
	header := []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0} // of gzip, without a name or a time
	for at := range occurrences(program, header) {
		reader, err := gzip.NewReader(bytes.NewReader(program[at:]))
		if err != nil {
			continue
		}
		reader.Multistream(false)
		encoded, err := io.ReadAll(io.LimitReader(reader, maxDescriptorSize))
		if f := decodeFile(encoded); err == nil && f != nil {
			files = append(files, f)
		}
	}
	return files
}

// The numbers of fields of a FileDescriptorProto.
const (
	nameField    = 1
	syntaxField  = 12
	editionField = 14
)

// plainFiles finds the descriptors of google.golang.org/protobuf, each of which begins with the name of its file.
func plainFiles(program []byte) (files []*descriptorpb.FileDescriptorProto) {
	const suffix, maxNameLength = ".proto", 127 // the length then takes one byte
	nameTag := byte(protowire.EncodeTag(nameField, protowire.BytesType))

	for at := range occurrences(program, []byte(suffix)) {
		nameEnd := at + len(suffix)
		for length := len(suffix) + 1; length <= maxNameLength && nameEnd-length >= 2; length++ {
			start := nameEnd - length - 2
			if program[start] != nameTag || int(program[start+1]) != length {
				continue
			}
			if f := decodeFileAt(program[start:]); f != nil {
				files = append(files, f)
			}
		}
	}
	return files
}

// decodeFileAt decodes the descriptor at the start of some data. Its length is not stored with it, but its fields are in ascending order.
// The bytes that follow may look like further fields, so those are dropped until the rest is valid.
func decodeFileAt(data []byte) *descriptorpb.FileDescriptorProto {
	var ends []int
	var last protowire.Number
	for end := 0; ; {
		number, _, size := protowire.ConsumeField(data[end:])
		if size < 0 || number < last || number > editionField || number == last && (number == nameField || number >= syntaxField) {
			break
		}
		end += size
		ends = append(ends, end)
		last = number
	}

	for i := len(ends) - 1; i > 0; i-- {
		if f := decodeFile(data[:ends[i]]); f != nil {
			return f
		}
	}
	return nil
}

var fileName = regexp.MustCompile(`^[[:graph:]]+\.proto$`)

// decodeFile returns nil unless the data is a descriptor and nothing else.
func decodeFile(encoded []byte) *descriptorpb.FileDescriptorProto {
	f := new(descriptorpb.FileDescriptorProto)
	if proto.Unmarshal(encoded, f) != nil || !fileName.MatchString(f.GetName()) || len(f.ProtoReflect().GetUnknown()) > 0 {
		return nil
	}
	if hasEdition := f.Edition != nil; hasEdition != (f.GetSyntax() == "editions") {
		return nil
	}
	if f.Syntax != nil && f.GetSyntax() != "proto2" && f.GetSyntax() != "proto3" && f.Edition == nil {
		return nil
	}
	return f
}

// occurrences yields the offsets of a pattern.
func occurrences(data, pattern []byte) func(yield func(int) bool) {
	return func(yield func(int) bool) {
		for from := 0; ; {
			i := bytes.Index(data[from:], pattern)
			if i < 0 || !yield(from+i) {
				return
			}
			from += i + len(pattern)
		}
	}
}
