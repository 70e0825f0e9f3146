// Primary is a key-value store with a part of etcd's gRPC API. Only its leader serves requests, and only after a login.
//
// The first leader is n1. With -takeover, n2 replaces it when it has been unreachable for that long. That is the planted bug, because n2 has
// none of the data.
//
// "primary client ADDRESS" is a client program for capsize.
package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"log"
	"net"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

const (
	port  = ":8080"
	token = "token-from-the-login"
)

var (
	name     = flag.String("name", "", "the name of this node")
	takeover = flag.Duration("takeover", 0, "when n2 replaces an unreachable n1; 0 means never")
	certs    = flag.String("certs", "", "a directory with cert.pem and key.pem, which turns on mutual TLS")
)

type server struct {
	pb.UnimplementedKVServer
	pb.UnimplementedAuthServer

	mu           sync.Mutex
	values       map[string]*mvccpb.KeyValue
	reached      time.Time // when the peer last accepted a connection
	hasTakenOver bool
}

func main() {
	flag.Parse()
	if flag.Arg(0) == "client" {
		serveLines(flag.Arg(1))
		return
	}

	s := &server{values: map[string]*mvccpb.KeyValue{}, reached: time.Now()}
	var options []grpc.ServerOption
	if *certs != "" {
		options = append(options, grpc.Creds(mutualTLS(*certs)))
	}
	rpc := grpc.NewServer(options...)
	pb.RegisterKVServer(rpc, s)
	pb.RegisterAuthServer(rpc, s)
	listener, err := net.Listen("tcp", port)
	if err != nil {
		log.Fatal(err)
	}
	if peer := map[string]string{"n1": "n3", "n2": "n1"}[*name]; peer != "" && *takeover > 0 {
		go s.watch(peer)
	}
	log.Fatal(rpc.Serve(listener))
}

func mutualTLS(dir string) credentials.TransportCredentials {
	own, err := tls.LoadX509KeyPair(dir+"/cert.pem", dir+"/key.pem")
	if err != nil {
		log.Fatal(err)
	}
	clients := x509.NewCertPool()
	clients.AddCert(own.Leaf)
	return credentials.NewTLS(&tls.Config{Certificates: []tls.Certificate{own}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert})
}

const heartbeatInterval = 200 * time.Millisecond

func (s *server) watch(peer string) {
	for range time.Tick(heartbeatInterval) {
		conn, err := net.DialTimeout("tcp", peer+port, heartbeatInterval)
		s.mu.Lock()
		if err == nil {
			_ = conn.Close()
			s.reached = time.Now()
		}
		s.hasTakenOver = s.hasTakenOver || *name == "n2" && time.Since(s.reached) > *takeover
		s.mu.Unlock()
	}
}

// admit returns an error unless this node may serve a request. The caller holds the lock.
func (s *server) admit(ctx context.Context) error {
	if !slices.Contains(metadata.ValueFromIncomingContext(ctx, "token"), token) {
		return status.Error(codes.Unauthenticated, "log in first")
	}
	isIsolated := *takeover > 0 && time.Since(s.reached) > heartbeatInterval*3/2
	if *name == "n1" && !isIsolated || s.hasTakenOver {
		return nil
	}
	return status.Error(codes.FailedPrecondition, "not leader")
}

func (s *server) Authenticate(context.Context, *pb.AuthenticateRequest) (*pb.AuthenticateResponse, error) {
	log.Print("issued ", token)
	return &pb.AuthenticateResponse{Token: token}, nil
}

func (s *server) Range(ctx context.Context, r *pb.RangeRequest) (*pb.RangeResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	response := &pb.RangeResponse{}
	if found := s.values[string(r.Key)]; found != nil {
		response.Kvs = append(response.Kvs, found)
	}
	return response, s.admit(ctx)
}

// Put takes a lease for the version that the key must have.
func (s *server) Put(ctx context.Context, r *pb.PutRequest) (*pb.PutResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.admit(ctx); err != nil {
		return nil, err
	}
	version := s.values[string(r.Key)].GetVersion()
	if cmp.Or(r.Lease, version) != version {
		return nil, status.Error(codes.Aborted, "wrong version")
	}
	s.values[string(r.Key)] = &mvccpb.KeyValue{Value: r.Value, Version: version + 1}
	return &pb.PutResponse{Header: &pb.ResponseHeader{Revision: version + 1}}, nil
}
