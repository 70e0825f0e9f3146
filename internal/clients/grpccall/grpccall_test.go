package grpccall

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/net/http2"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/capsize-dev/capsize/harness"
)

var healthFile = grpc_health_v1.File_grpc_health_v1_health_proto

func write(t *testing.T, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func encode(t *testing.T, m proto.Message) []byte {
	t.Helper()
	encoded, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func TestDescriptorsAreFoundAmongOtherBytes(t *testing.T) {
	health := protodesc.ToFileDescriptorProto(healthFile)
	plain := encode(t, health)
	var compressed bytes.Buffer
	writer := gzip.NewWriter(&compressed)
	_, _ = writer.Write(plain)
	_ = writer.Close()
	health.Syntax = nil
	withoutSyntax := encode(t, health)

	for name, embedded := range map[string][]byte{"plain": plain, "compressed": compressed.Bytes(), "proto2": withoutSyntax} {
		// These look like a further field, like the next descriptor, and like nothing.
		for _, following := range []string{"\x62\x03abc", "\x70\x01", "\x6a\x01x", "\x0a\x07b.proto", "\xff\xff", ""} {
			files := filesInExecutable(write(t, "server", slices.Concat([]byte("a.proto\x0a"), embedded, []byte(following))))
			if len(files) != 1 || files[0].GetName() != healthFile.Path() || len(files[0].Service) != 1 {
				t.Errorf("%s before %q: found %d files", name, following, len(files))
			}
		}
	}
}

// Old generators register a file under its base name, although other files import it by its path.
func TestFilesAreLinkedByTheirTypes(t *testing.T) {
	types := &descriptorpb.FileDescriptorProto{
		Name: new("rpc.proto"), Package: new("types"), MessageType: []*descriptorpb.DescriptorProto{{Name: new("Pair")}},
	}
	api := &descriptorpb.FileDescriptorProto{
		Name: new("rpc.proto"), Package: new("api"), Dependency: []string{"gogoproto/gogo.proto", "types/rpc.proto"},
		Service: []*descriptorpb.ServiceDescriptorProto{{Name: new("KV"), Method: []*descriptorpb.MethodDescriptorProto{
			{Name: new("Get"), InputType: new(".types.Pair"), OutputType: new(".types.Pair")},
		}}},
	}
	set := write(t, "api.pb", encode(t, &descriptorpb.FileDescriptorSet{File: []*descriptorpb.FileDescriptorProto{api, types}}))
	files, err := ReadFiles([]string{set})
	if err != nil {
		t.Fatal(err)
	}

	method, err := NewSchema(files, "").Method(t.Context(), "/api.KV/Get", nil, nil)
	if err != nil || method.Input().IsPlaceholder() {
		t.Errorf("got %v, %v", method, err)
	}
}

func TestBadFilesAreExplained(t *testing.T) {
	for path, want := range map[string]string{
		write(t, "a.proto", []byte(`syntax = "proto3"; import "other.proto";`)): "also name the directory",
		write(t, "b.proto", []byte("syntax = \"proto3\";\nmessage {")):          "b.proto:2:9",
		write(t, "large.proto", make([]byte, 5<<20)):                            "large.proto: it is larger than the limit of 4 MB",
		write(t, "c.pb", []byte("text")):                                        "--descriptor_set_out",
		t.TempDir():                                                             "also name the .proto file",
	} {
		if _, err := ReadFiles([]string{path}); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
}

// refuseStreams is an HTTP/2 server that counts the requests, and responds to each that it was not processed.
func refuseStreams(conn net.Conn, requests *atomic.Int32) {
	defer func() { _ = conn.Close() }()
	_, err := io.ReadFull(conn, make([]byte, len(http2.ClientPreface)))
	framer := http2.NewFramer(conn, conn)
	err = errors.Join(err, framer.WriteSettings())
	for err == nil {
		var frame http2.Frame
		frame, err = framer.ReadFrame()
		if data, isData := frame.(*http2.DataFrame); isData && len(data.Data()) > 0 {
			requests.Add(1)
			err = framer.WriteRSTStream(data.StreamID, http2.ErrCodeRefusedStream)
		}
	}
}

// The library would resend such a request even with retries disabled, so a proxy that is wrong about it would cause a duplicate.
func TestARefusedStreamIsNotSentAgain(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	var requests atomic.Int32
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go refuseStreams(conn, &requests)
		}
	}()

	conn := NewConn("n1:80", func(context.Context) (net.Conn, error) { return net.Dial("tcp", listener.Addr().String()) })
	defer func() { _ = conn.Close() }()
	request := Request{Method: healthFile.Services().Get(0).Methods().ByName("Check"), Message: &grpc_health_v1.HealthCheckRequest{}}
	if _, err := conn.Call(t.Context(), request, 0); err == nil || errors.Is(err, harness.ErrNotApplied) || requests.Load() != 1 {
		t.Errorf("got %v after %d requests", err, requests.Load())
	}
}
