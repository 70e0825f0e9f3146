package grpccall

import (
	"bytes"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
)

// ReadFiles reads .proto files and descriptor sets, with all that they import. An import is looked for beside the named file, in the
// directories among the paths, and in the file's parent directories.
func ReadFiles(paths []string) ([]*descriptorpb.FileDescriptorProto, error) {
	var importDirs, names []string
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case err != nil:
			return nil, advice.Refuse("cannot read %s: %v", path, errors.Unwrap(err))
		case info.IsDir():
			importDirs = append(importDirs, path)
		default:
			names = append(names, path)
		}
	}
	if len(names) == 0 && len(importDirs) > 0 {
		return nil, advice.Refuse("%s is a directory, in which only imports are looked up", importDirs[0]).
			Try("also name the .proto file that defines the service")
	}

	var files []*descriptorpb.FileDescriptorProto
	for _, name := range names {
		read, err := readFile(name, importDirs)
		if err != nil {
			return nil, err
		}
		files = append(files, read...)
	}
	return files, nil
}

// maxSetSize limits a descriptor set, which holds many files.
const maxSetSize = 64 << 20

func readFile(path string, importDirs []string) ([]*descriptorpb.FileDescriptorProto, error) {
	if strings.HasSuffix(path, ".proto") {
		return compile(path, importDirs)
	}

	encoded, err := inputfile.Read(path, maxSetSize)
	if err != nil {
		return nil, advice.Refuse("cannot read %s: %v", path, err)
	}
	var set descriptorpb.FileDescriptorSet
	if proto.Unmarshal(encoded, &set) != nil || len(set.File) == 0 {
		return nil, advice.Refuse("%s is neither a .proto file nor a descriptor set", path).
			Try("create a descriptor set with: protoc --include_imports --descriptor_set_out=api.pb FILE.proto")
	}
	return set.File, nil
}

func compile(path string, importDirs []string) ([]*descriptorpb.FileDescriptorProto, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return nil, err
	}
	dirs := append([]string{filepath.Dir(absolute)}, importDirs...)
	for dir := dirs[0]; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		dirs = append(dirs, filepath.Dir(dir))
	}

	compiler := protocompile.Compiler{
		Resolver:       protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: dirs, Accessor: openSource}),
		MaxParallelism: 1,
	}
	compiled, err := compiler.Compile(context.Background(), filepath.Base(path))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, advice.Refuse("cannot find an import of %s", path).Because(err).Try("also name the directory that contains it")
	}
	if err != nil {
		return nil, advice.Refuse("cannot compile %s: %v", path, err)
	}
	return withImports(compiled[0], map[string]bool{}), nil
}

// openSource opens a .proto file. The resolver needs a PathError to continue with the next directory.
func openSource(path string) (io.ReadCloser, error) {
	text, err := inputfile.Read(path, inputfile.MaxSize)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	return io.NopCloser(bytes.NewReader(text)), nil
}

func withImports(f protoreflect.FileDescriptor, isListed map[string]bool) []*descriptorpb.FileDescriptorProto {
	if isListed[f.Path()] {
		return nil
	}
	isListed[f.Path()] = true

	files := []*descriptorpb.FileDescriptorProto{protodesc.ToFileDescriptorProto(f)}
	for i := range f.Imports().Len() {
		files = append(files, withImports(f.Imports().Get(i), isListed)...)
	}
	return files
}
