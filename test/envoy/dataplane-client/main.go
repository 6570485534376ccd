// Calls a server through the clients that Consul publishes, and prints each outcome as a member of one JSON object.
package main

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net/url"
	"os"

	"github.com/hashicorp/consul/proto-public/pbacl"
	"github.com/hashicorp/consul/proto-public/pbconnectca"
	"github.com/hashicorp/consul/proto-public/pbdataplane"
	"github.com/hashicorp/consul/proto-public/pbdns"
	"github.com/hashicorp/consul/proto-public/pbserverdiscovery"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1alpha"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

const dnsQuery = "\x00\x01\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x06consul\x07service\x06consul\x00\x00\x01\x00\x01"

func main() {
	address, caFile, bearer := os.Args[1], os.Args[2], os.Args[3]
	conn := must(grpc.NewClient(address, grpc.WithTransportCredentials(must(credentials.NewClientTLSFromFile(caFile, "server.dc1.consul")))))
	acl := pbacl.NewACLServiceClient(conn)
	anonymous := context.Background()
	secret := must(acl.Login(anonymous, &pbacl.LoginRequest{AuthMethod: "pods", BearerToken: bearer})).Token.SecretId
	loggedIn := metadata.AppendToOutgoingContext(anonymous, "x-consul-token", secret)
	roots := must(pbconnectca.NewConnectCAServiceClient(conn).WatchRoots(loggedIn, &pbconnectca.WatchRootsRequest{}))
	trustDomain := must(roots.Recv()).TrustDomain

	os.Stdout.Write(must(json.Marshal(map[string]any{
		"badLogin":         outcome(acl.Login(anonymous, &pbacl.LoginRequest{AuthMethod: "pods", BearerToken: "wrong"})),
		"anonymous":        callAll(anonymous, conn, trustDomain),
		"loggedIn":         callAll(loggedIn, conn, trustDomain),
		"logout":           outcome(acl.Logout(anonymous, &pbacl.LogoutRequest{Token: secret})),
		"secondLogout":     outcome(acl.Logout(anonymous, &pbacl.LogoutRequest{Token: secret})),
		"watchAfterLogout": outcome(roots.Recv()),
	})))
}

func callAll(ctx context.Context, conn *grpc.ClientConn, trustDomain string) map[string]any {
	dataplane := pbdataplane.NewDataplaneServiceClient(conn)
	ca := pbconnectca.NewConnectCAServiceClient(conn)
	discovery := pbserverdiscovery.NewServerDiscoveryServiceClient(conn)
	node := &pbdataplane.GetEnvoyBootstrapParamsRequest_NodeName{NodeName: "pods"}
	info := must(reflection.NewServerReflectionClient(conn).ServerReflectionInfo(ctx))
	info.Send(&reflection.ServerReflectionRequest{MessageRequest: &reflection.ServerReflectionRequest_ListServices{}})
	symbol := &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: "hashicorp.consul.dns.DNSService"}
	info.Send(&reflection.ServerReflectionRequest{MessageRequest: symbol})
	return map[string]any{
		"features":   outcome(dataplane.GetSupportedDataplaneFeatures(ctx, &pbdataplane.GetSupportedDataplaneFeaturesRequest{})),
		"bootstrap":  outcome(dataplane.GetEnvoyBootstrapParams(ctx, &pbdataplane.GetEnvoyBootstrapParamsRequest{NodeSpec: node, ProxyId: "web-proxy"})),
		"servers":    outcome(must(discovery.WatchServers(ctx, &pbserverdiscovery.WatchServersRequest{})).Recv()),
		"roots":      outcome(must(ca.WatchRoots(ctx, &pbconnectca.WatchRootsRequest{})).Recv()),
		"signOwn":    outcome(ca.Sign(ctx, signRequest(trustDomain, "web"))),
		"signOther":  outcome(ca.Sign(ctx, signRequest(trustDomain, "api"))),
		"dnsAnswers": must(pbdns.NewDNSServiceClient(conn).Query(ctx, &pbdns.QueryRequest{Msg: []byte(dnsQuery), Protocol: pbdns.Protocol_PROTOCOL_TCP})).Msg[7],
		"health":     outcome(health.NewHealthClient(conn).Check(ctx, &health.HealthCheckRequest{})),
		"services":   outcome(must(info.Recv()).GetListServicesResponse(), nil),
		"files":      len(must(info.Recv()).GetFileDescriptorResponse().FileDescriptorProto),
	}
}

func signRequest(trustDomain, service string) *pbconnectca.SignRequest {
	id := &url.URL{Scheme: "spiffe", Host: trustDomain, Path: "/ns/default/dc/dc1/svc/" + service}
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	der := must(x509.CreateCertificateRequest(rand.Reader, &x509.CertificateRequest{URIs: []*url.URL{id}}, key))
	return &pbconnectca.SignRequest{Csr: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: der}))}
}

// outcome is the response, or the name of the error's code.
func outcome(response proto.Message, err error) any {
	if err != nil {
		return status.Code(err).String()
	}
	return json.RawMessage(must(protojson.Marshal(response)))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
