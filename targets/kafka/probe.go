package kafka

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The probe is an ApiVersions request of version 0, which every listener serves once without a login.
const (
	correlationID = "caps"
	probeRequest  = "\x00\x00\x00\x0a" + "\x00\x12\x00\x00" + correlationID + "\xff\xff"
	noError       = "\x00\x00"
	lengthSize    = 4
)

func isProbeResponse(data []byte) bool {
	return len(data) > lengthSize && bytes.HasPrefix(data[lengthSize:], []byte(correlationID+noError))
}

// checkListener returns product.ErrPeerPort for the listener of a controller, which need not have the clients' login or their TLS.
func checkListener(ctx context.Context, server product.Server) error {
	err := checkServesClients(ctx, server.Dialer())
	if err == nil || server.TLS == nil {
		return err
	}

	server.TLS = nil
	switch plain := checkServesClients(ctx, server.Dialer()); {
	case plain == nil:
		return errors.New("the listener does not use TLS")
	case errors.Is(plain, product.ErrPeerPort):
		return plain
	}
	return err
}

func checkServesClients(ctx context.Context, dial nodes.Dialer) error {
	conn, err := dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := io.WriteString(conn, probeRequest); err != nil {
		return err
	}

	header := make([]byte, lengthSize+len(correlationID))
	if _, err := io.ReadFull(conn, header); err != nil {
		return err
	}
	const longestResponse = 1 << 16
	length := min(int64(binary.BigEndian.Uint32(header)), longestResponse)
	body, err := io.ReadAll(io.LimitReader(conn, length-int64(len(correlationID))))
	if err != nil {
		return err
	}

	var response kmsg.ApiVersionsResponse
	if err := response.ReadFrom(body); err != nil {
		return err
	}
	if !kversion.FromApiVersionsResponse(&response).HasKey(kmsg.Produce.Int16()) {
		return product.ErrPeerPort
	}
	return nil
}
