package main

import (
	"context"
	"encoding/json"
	"log"
	"os"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

type request struct {
	F, Key string
	Value  json.RawMessage
}

// serveLines sends each request to the client's own node first, and then to those that can lead.
func serveLines(own string) {
	var servers []pb.KVClient
	for _, address := range []string{own, "n1" + port, "n2" + port} {
		conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			log.Fatal(err)
		}
		servers = append(servers, pb.NewKVClient(conn))
	}
	log.Print("a client of ", own, " has started")

	in := json.NewDecoder(os.Stdin)
	for r := (request{}); in.Decode(&r) == nil; {
		response := map[string]any{"fail": "no leader"}
		for _, server := range servers {
			result, err := r.send(server)
			if status.Code(err) == codes.FailedPrecondition {
				continue
			}
			response = result
			if err != nil {
				response = map[string]any{"info": err.Error()}
			}
			break
		}
		_ = json.NewEncoder(os.Stdout).Encode(response)
	}
}

func (r request) send(server pb.KVClient) (map[string]any, error) {
	ctx := metadata.AppendToOutgoingContext(context.Background(), "token", token)
	switch r.F {
	case "write":
		_, err := server.Put(ctx, &pb.PutRequest{Key: []byte(r.Key), Value: r.Value})
		return map[string]any{}, err
	case "read":
		found, err := server.Range(ctx, &pb.RangeRequest{Key: []byte(r.Key)})
		if len(found.GetKvs()) == 0 {
			return map[string]any{"value": nil}, err
		}
		return map[string]any{"value": json.RawMessage(found.Kvs[0].Value)}, err
	}
	return map[string]any{"unsupported": true}, nil
}
