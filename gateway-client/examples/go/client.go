// A minimal Rollcall client to copy and adapt. It follows the rules in docs/reference/protocol.md.
package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"log"
	mathrand "math/rand"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	pb "rollcall/v1"
)

const (
	deadline       = 10 * time.Second
	initialBackoff = 250 * time.Millisecond
	maxBackoff     = 10 * time.Second
)

// Client calls a gateway. It authenticates as the node that is named in its client certificate.
type Client struct {
	NodeID    int32
	target    string
	directory string

	mu      sync.Mutex
	channel *grpc.ClientConn
	certPEM string // The content of cert.pem when the channel was created.
}

// Dial connects to a gateway using cert.pem, key.pem, ca.pem and token.jwt from the given directory.
func Dial(target, directory string) (*Client, error) {
	c := &Client{target: target, directory: directory}
	var err error
	if c.NodeID, err = c.readNodeID(); err != nil {
		return nil, err
	}
	if _, err = c.connection(); err != nil {
		return nil, err
	}
	return c, nil
}

// connection returns the channel to the gateway, and replaces it if cert.pem has changed. A renewed token is bound to
// the renewed certificate, so the gateway would refuse it on the previous connection.
func (c *Client) connection() (*grpc.ClientConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	certPEM, err := os.ReadFile(c.file("cert.pem"))
	if err != nil {
		return nil, err
	}
	if string(certPEM) == c.certPEM {
		return c.channel, nil
	}
	ca, err := os.ReadFile(c.file("ca.pem"))
	if err != nil {
		return nil, err
	}
	authorities := x509.NewCertPool()
	if !authorities.AppendCertsFromPEM(ca) {
		return nil, fmt.Errorf("%s contains no certificate", c.file("ca.pem"))
	}
	channel, err := grpc.Dial(c.target,
		grpc.WithTransportCredentials(credentials.NewTLS(
			&tls.Config{RootCAs: authorities, GetClientCertificate: c.readCertificate, MinVersion: tls.VersionTLS12})),
		grpc.WithPerRPCCredentials(tokenFile(c.file("token.jwt"))),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second, Timeout: 10 * time.Second}))
	if err != nil {
		return nil, err
	}
	if c.channel != nil {
		c.channel.Close() // This cancels the calls in flight, which withGateway then repeats.
	}
	c.channel, c.certPEM = channel, string(certPEM)
	return channel, nil
}

// withGateway makes a call, and repeats the call if it fails and the certificate has been renewed in the meantime.
func (c *Client) withGateway(call func(pb.GatewayServiceClient) error) error {
	var previous *grpc.ClientConn
	var failure error
	for {
		channel, err := c.connection()
		if err != nil {
			return err
		}
		if channel == previous {
			return failure
		}
		if failure = call(pb.NewGatewayServiceClient(channel)); failure == nil {
			return nil
		}
		previous = channel
	}
}

func (c *Client) file(name string) string { return filepath.Join(c.directory, name) }

func (c *Client) readCertificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	pair, err := tls.LoadX509KeyPair(c.file("cert.pem"), c.file("key.pem"))
	return &pair, err
}

// readNodeID extracts the node ID from the certificate's URI SAN, spiffe://DOMAIN/ns/NAMESPACE/node/ID.
func (c *Client) readNodeID() (int32, error) {
	pair, err := c.readCertificate(nil)
	if err != nil {
		return 0, err
	}
	leaf, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return 0, err
	}
	for _, name := range leaf.URIs {
		if _, id, found := strings.Cut(name.Path, "/node/"); found {
			number, err := strconv.ParseInt(id, 10, 32)
			return int32(number), err
		}
	}
	return 0, fmt.Errorf("cert.pem is not a node certificate: it has no URI SAN that ends in /node/ID")
}

// tokenFile implements gRPC per-call credentials. Its value is the path of the file that contains the bearer token. The
// file is reread for each call, because tokens are renewed frequently.
type tokenFile string

func (path tokenFile) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	token, err := os.ReadFile(string(path))
	return map[string]string{"authorization": "Bearer " + strings.TrimSpace(string(token))}, err
}

func (tokenFile) RequireTransportSecurity() bool { return true }

// Register keeps the node listed, and deregisters it when ctx is canceled. It returns SESSION_END_REPLACED if another
// process registers as this node, and SESSION_END_REMOVED if an operator evicts the node.
func (c *Client) Register(ctx context.Context, node *pb.RegisterNodeRequest) (pb.SessionEnd, error) {
	node.NodeId = c.NodeID
	node.LeaderIneligible = true // Otherwise the node could receive or confirm a cluster's bootstrap grant.
	for {
		// The incarnation is a random session ID. Retries of the registration must send the same value.
		node.Incarnation = incarnation()
		ended, err := c.runSession(ctx, node)
		if err != nil {
			c.leave(node.Incarnation)
			return 0, err
		}
		if ended == pb.SessionEnd_SESSION_END_REPLACED || ended == pb.SessionEnd_SESSION_END_REMOVED {
			return ended, nil
		}
	}
}

// runSession registers the node, sends heartbeats until the session ends, and returns the reason why it ended.
func (c *Client) runSession(ctx context.Context, node *pb.RegisterNodeRequest) (pb.SessionEnd, error) {
	var session *pb.RegisterNodeResponse
	err := c.retry(ctx, func(ctx context.Context, gateway pb.GatewayServiceClient, trailer grpc.CallOption) (err error) {
		session, err = gateway.RegisterNode(ctx, node, trailer)
		return err
	})
	if status.Code(err) == codes.FailedPrecondition {
		// An earlier attempt may have registered the node although its response was lost, and that session may have ended
		// since. Send a heartbeat, whose reply states why it ended.
		reply, failure := c.heartbeat(ctx, node.Incarnation)
		if failure != nil || reply.Ended != pb.SessionEnd_SESSION_END_UNKNOWN {
			return reply.GetEnded(), failure
		}
	}
	if err != nil {
		return 0, err
	}
	for {
		reply, err := c.heartbeat(ctx, node.Incarnation)
		if err != nil || reply.Status != "acknowledged" {
			return reply.GetEnded(), err
		}
		if reply.RegistryId == session.RegistryId && reply.Epoch > session.Epoch {
			return pb.SessionEnd_SESSION_END_RESET, nil
		}
		interval := time.Duration(reply.HeartbeatIntervalMs) * time.Millisecond
		if err := sleep(ctx, time.Duration(float64(interval)*(0.9+0.2*mathrand.Float64()))); err != nil {
			return 0, err
		}
	}
}

func (c *Client) heartbeat(ctx context.Context, incarnation uint64) (reply *pb.HeartbeatResponse, err error) {
	err = c.retry(ctx, func(ctx context.Context, gateway pb.GatewayServiceClient, trailer grpc.CallOption) (err error) {
		reply, err = gateway.Heartbeat(ctx, &pb.HeartbeatRequest{NodeId: c.NodeID, Incarnation: incarnation}, trailer)
		return err
	})
	return reply, err
}

func (c *Client) leave(incarnation uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	err := c.withGateway(func(gateway pb.GatewayServiceClient) error {
		_, err := gateway.RemoveNode(ctx, &pb.RemoveNodeRequest{NodeId: c.NodeID, Incarnation: incarnation})
		return err
	})
	if err != nil {
		log.Printf("failed to deregister the node, so it stays listed until its lease expires: %v", err)
	}
}

// Close closes the connection to the gateway.
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.channel.Close()
}

func incarnation() uint64 {
	var bytes [8]byte
	if _, err := rand.Read(bytes[:]); err != nil {
		panic(err) // The system's random source is unavailable.
	}
	return binary.LittleEndian.Uint64(bytes[:]) | 1 // An incarnation must not be 0.
}

// retry makes a call and retries it after transient failures. It returns the first error that is not retryable.
func (c *Client) retry(ctx context.Context,
	call func(context.Context, pb.GatewayServiceClient, grpc.CallOption) error) error {
	for attempt := 0; ; attempt++ {
		var trailer metadata.MD
		callCtx, cancel := context.WithTimeout(ctx, deadline)
		err := c.withGateway(func(gateway pb.GatewayServiceClient) error {
			return call(callCtx, gateway, grpc.Trailer(&trailer))
		})
		cancel()
		if err == nil {
			return nil
		}
		if err := backOff(ctx, err, trailer, attempt); err != nil {
			return err
		}
	}
}

// backOff waits before a failed call is retried. If the trailer contains a retry delay from the gateway, backOff waits
// at least that long. If the failure is not retryable, backOff returns the failure immediately.
func backOff(ctx context.Context, failure error, trailer metadata.MD, attempt int) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	switch status.Code(failure) {
	case codes.Unavailable, codes.DeadlineExceeded, codes.ResourceExhausted, codes.Aborted:
		log.Printf("gateway unavailable, retrying: %v", failure) // TLS errors are also reported as Unavailable.
	default:
		return failure
	}
	wait := maxBackoff
	if attempt < 5 {
		wait = initialBackoff << attempt
	}
	wait = time.Duration(float64(wait) * (0.5 + mathrand.Float64()/2))
	if pushback := trailer.Get("grpc-retry-pushback-ms"); len(pushback) > 0 {
		if ms, err := strconv.Atoi(pushback[0]); err == nil && time.Duration(ms)*time.Millisecond > wait {
			wait = time.Duration(ms) * time.Millisecond
		}
	}
	return sleep(ctx, wait)
}

func sleep(ctx context.Context, wait time.Duration) error {
	select {
	case <-time.After(wait):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
