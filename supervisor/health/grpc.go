package health

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/selfware/selfware/internal/base/proxyproto"
)

// GRPC passes if the server at Address (host:port, without TLS) reports SERVING for Service in
// the health protocol of gRPC: https://github.com/grpc/grpc/blob/master/doc/health-checking.md.
// An empty Service means the server as a whole.
//
// It uses the HTTP/2 client of net/http directly, because two messages with one field each do not
// justify a dependency on a gRPC library.
type GRPC struct {
	Address string
	Service string
}

const grpcMethod = "/grpc.health.v1.Health/Check"

// maxGRPCResponse is the maximum size of a response, in bytes. The expected message has only two bytes.
const maxGRPCResponse = 4 << 10

// grpcClient uses HTTP/2 from the start, without TLS and without an upgrade, as gRPC does.
var grpcClient = &http.Client{Transport: grpcTransport()}

func grpcTransport() *http.Transport {
	t := &http.Transport{DialContext: proxyproto.Dial, DisableKeepAlives: true, DisableCompression: true, Protocols: new(http.Protocols)}
	t.Protocols.SetUnencryptedHTTP2(true)
	return t
}

// servingStatusNames are the names of HealthCheckResponse.ServingStatus.
var servingStatusNames = [...]string{"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"}

const serving = 1

// Name returns "grpc", the address and the service.
func (c GRPC) Name() string {
	if c.Service == "" {
		return "grpc " + c.Address
	}
	return "grpc " + c.Address + "/" + c.Service
}

// Check calls grpc.health.v1.Health/Check.
func (c GRPC) Check(ctx context.Context) HealthStatus {
	status, err := c.fetchServingStatus(ctx)
	if err != nil {
		return statusFromError(fmt.Errorf("%s: %w", c.Name(), err))
	}
	if status == serving {
		return Healthy()
	}
	word := strconv.FormatUint(status, 10)
	if status < uint64(len(servingStatusNames)) {
		word = servingStatusNames[status]
	}
	return Unhealthy(fmt.Sprintf("%s says %s", c.Name(), word), Critical)
}

func (c GRPC) fetchServingStatus(ctx context.Context) (status uint64, err error) {
	target := url.URL{Scheme: "http", Host: c.Address, Path: grpcMethod}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, target.String(), bytes.NewReader(c.encodeRequest()))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/grpc")
	req.Header.Set("TE", "trailers")
	if deadline, ok := ctx.Deadline(); ok {
		req.Header.Set("Grpc-Timeout", strconv.FormatInt(max(1, time.Until(deadline).Milliseconds()), 10)+"m")
	}
	resp, err := grpcClient.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("answers %s", resp.Status)
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxGRPCResponse+1))
	if err != nil {
		return 0, err
	}
	if len(body) > maxGRPCResponse {
		return 0, fmt.Errorf("answers more than %d bytes", maxGRPCResponse)
	}
	if err := grpcError(resp); err != nil {
		return 0, err
	}
	return parseResponse(body)
}

// encodeRequest returns HealthCheckRequest{service = 1} in a gRPC frame: a byte that says that it is not
// compressed, four bytes for the length, and the message.
func (c GRPC) encodeRequest() []byte {
	var message []byte
	if c.Service != "" {
		message = binary.AppendUvarint([]byte{1<<3 | 2}, uint64(len(c.Service)))
		message = append(message, c.Service...)
	}
	frame := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message)))
	return append(frame, message...)
}

// grpcError returns the gRPC status of the call as an error, or nil for OK. The status is in the
// trailer, or in the header if the response has no body.
func grpcError(resp *http.Response) error {
	from := resp.Trailer
	if from.Get("Grpc-Status") == "" {
		from = resp.Header
	}
	switch code := from.Get("Grpc-Status"); code {
	case "0":
		return nil
	case "":
		return errors.New("is no gRPC server: it gives no status")
	case "5":
		return errors.New("does not know this service (NOT_FOUND)")
	case "12":
		return errors.New("has no health service (UNIMPLEMENTED)")
	default:
		return fmt.Errorf("gRPC status %s: %s", truncateToOneLine(code), truncateToOneLine(from.Get("Grpc-Message")))
	}
}

// parseResponse reads the status of HealthCheckResponse{status = 1}: a varint, and 0 if the field
// is missing. It skips other fields, which a newer protocol may have.
func parseResponse(frame []byte) (status uint64, err error) {
	bad := errors.New("answers what is no HealthCheckResponse")
	if len(frame) < 5 || frame[0] != 0 || int(binary.BigEndian.Uint32(frame[1:])) != len(frame)-5 {
		return 0, bad
	}
	for m := frame[5:]; len(m) > 0; {
		tag, n := binary.Uvarint(m)
		if n <= 0 {
			return 0, bad
		}
		m = m[n:]
		value, n := binary.Uvarint(m)
		switch wire := tag & 7; {
		case wire == 1 && len(m) >= 8:
			n = 8
		case wire == 5 && len(m) >= 4:
			n = 4
		case wire == 0 && n > 0 && tag>>3 == 1:
			status = value
		case wire == 0 && n > 0:
		case wire == 2 && n > 0 && value <= uint64(len(m)-n):
			n += int(value)
		default:
			return 0, bad
		}
		m = m[n:]
	}
	return status, nil
}
