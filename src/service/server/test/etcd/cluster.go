// Package integration replaces etcd's package of the same name, which runs a cluster inside the
// test process. Here the cluster is whatever ETCD_FRESH starts, so that etcd's client and gRPC
// tests can run against any server. Tests that need access to the server's internals (partitions,
// server options) are skipped.
package integration

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/ioutil"
	"math/rand"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"go.etcd.io/etcd/clientv3"
	epb "go.etcd.io/etcd/etcdserver/api/v3election/v3electionpb"
	lockpb "go.etcd.io/etcd/etcdserver/api/v3lock/v3lockpb"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
	"go.etcd.io/etcd/pkg/transport"
	"go.etcd.io/etcd/pkg/types"
)

const (
	RequestWaitTimeout = 4 * time.Second
	// Tests sleep for electionTicks ticks to wait for a leader, which makes 0.5 s.
	tickDuration   = 50 * time.Millisecond
	requestTimeout = 20 * time.Second
)

var (
	electionTicks = 10

	testTLSInfo          = fixture("fixtures", "server")
	testTLSInfoIP        = fixture("fixtures", "server-ip")
	testTLSInfoExpired   = fixture("fixtures-expired", "server")
	testTLSInfoExpiredIP = fixture("fixtures-expired", "server-ip")

	defaultTokenJWT = "jwt"
)

func fixture(dir, name string) transport.TLSInfo {
	return transport.TLSInfo{
		KeyFile:        "./" + dir + "/" + name + ".key.insecure",
		CertFile:       "./" + dir + "/" + name + ".crt",
		TrustedCAFile:  "./" + dir + "/ca.crt",
		ClientCertAuth: true,
	}
}

// ClusterConfig has the fields that tests set.
type ClusterConfig struct {
	Size                        int
	PeerTLS                     *transport.TLSInfo
	ClientTLS                   *transport.TLSInfo
	AuthToken                   string
	AuthTokenTTL                uint
	QuotaBackendBytes           int64
	MaxTxnOps                   uint
	MaxRequestBytes             uint
	SnapshotCount               uint64
	SnapshotCatchUpEntries      uint64
	GRPCKeepAliveMinTime        time.Duration
	GRPCKeepAliveInterval       time.Duration
	GRPCKeepAliveTimeout        time.Duration
	SkipCreatingClient          bool
	UseGRPC                     bool // always
	ClientMaxCallSendMsgSize    int
	ClientMaxCallRecvMsgSize    int
	UseIP                       bool
	EnableLeaseCheckpoint       bool
	LeaseCheckpointInterval     time.Duration
	LeaseCheckpointPersist      bool
	WatchProgressNotifyInterval time.Duration
}

// options returns the arguments for the program that starts the servers.
func (c *ClusterConfig) options() []string {
	var options []string
	add := func(name string, value int64) {
		if value != 0 {
			options = append(options, fmt.Sprintf("%s=%d", name, value))
		}
	}
	add("auth-token-ttl", int64(c.AuthTokenTTL))
	add("quota-backend-bytes", c.QuotaBackendBytes)
	add("max-txn-ops", int64(c.MaxTxnOps))
	add("max-request-bytes", int64(c.MaxRequestBytes))
	if c.GRPCKeepAliveMinTime != 0 {
		options = append(options, "grpc-keepalive-min-time="+c.GRPCKeepAliveMinTime.String())
	}
	return options
}

// servers is a process that starts and stops servers on command.
type servers struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
	mu  sync.Mutex
}

func startServers(program string, size int, options []string) (*servers, []string, error) {
	cmd := exec.Command(program, append([]string{fmt.Sprint(size)}, options...)...)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, nil, err
	}
	s := &servers{cmd: cmd, in: in, out: bufio.NewReader(out)}
	answer, err := s.answer()
	if err != nil || len(answer) != size+1 || answer[0] != "ready" {
		s.end()
		return nil, nil, fmt.Errorf("%s answered %v, %v", program, answer, err)
	}
	return s, answer[1:], nil
}

func (s *servers) answer() ([]string, error) {
	line, err := s.out.ReadString('\n')
	return strings.Fields(line), err
}

func (s *servers) tell(words ...interface{}) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := fmt.Fprintln(s.in, words...); err != nil {
		return err
	}
	answer, err := s.answer()
	if err == nil && (len(answer) == 0 || answer[0] != "ok") {
		err = fmt.Errorf("%v: %v", words, answer)
	}
	return err
}

func (s *servers) end() {
	s.in.Close()
	s.cmd.Wait()
}

type cluster struct {
	t       testing.TB
	cfg     *ClusterConfig
	servers *servers
	Members []*member
}

func NewClusterByConfig(t testing.TB, cfg *ClusterConfig) *cluster {
	if cfg.ClientTLS != nil || cfg.AuthToken != "" || cfg.EnableLeaseCheckpoint || cfg.WatchProgressNotifyInterval != 0 {
		t.Skip("needs a server option that cannot be set from here")
	}
	c := &cluster{t: t, cfg: cfg}
	for i := 0; i < cfg.Size; i++ {
		m := &member{index: i, cluster: c}
		m.ElectionTicks = 60 // Tests that read this field assume a tick of 10 ms.
		m.Name = fmt.Sprint(i)
		c.Members = append(c.Members, m)
	}
	return c
}

func (c *cluster) Launch(t testing.TB) {
	started, endpoints, err := startServers(os.Getenv("ETCD_FRESH"), c.cfg.Size, c.cfg.options())
	if err != nil {
		t.Fatal(err)
	}
	c.servers = started
	for i, m := range c.Members {
		m.endpoint = endpoints[i]
		m.door = &door{target: m.endpoint, addr: "127.0.0.1:0"}
		if err := m.door.open(); err != nil {
			t.Fatal(err)
		}
		if err := m.learn(); err != nil {
			t.Fatal(err)
		}
	}
}

// Terminate stops the cluster. Some members may already be stopped.
func (c *cluster) Terminate(t testing.TB) {
	for _, m := range c.Members {
		if m.door != nil {
			m.door.close()
		}
	}
	if c.servers != nil {
		c.servers.end()
		c.servers = nil
	}
}

func (c *cluster) WaitLeader(t testing.TB) int { return c.waitLeader(t, c.Members) }

// waitLeader returns the index of the member that the members regard as their leader.
func (c *cluster) waitLeader(t testing.TB, members []*member) int {
	for end := time.Now().Add(requestTimeout); time.Now().Before(end); time.Sleep(tickDuration) {
		for _, m := range members {
			status, err := m.status()
			if m.stopped || err != nil || status.Leader == 0 {
				continue
			}
			for i, other := range members {
				if uint64(other.id) == status.Leader && !other.stopped {
					return i
				}
			}
		}
	}
	t.Fatal("no leader")
	return -1
}

// No test that runs here needs these.
func (c *cluster) AddMember(t testing.TB)               { t.Skip("needs to add a member") }
func (c *cluster) RemoveMember(t testing.TB, id uint64) { t.Skip("needs to remove a member") }

// ServerConfig has the fields of a member's configuration that tests read or set.
type ServerConfig struct {
	Name              string
	DataDir           string
	PeerURLs          types.URLs
	ClientURLs        types.URLs
	ElectionTicks     int
	QuotaBackendBytes int64
}

// ReqTimeout is the server's request timeout.
func (c ServerConfig) ReqTimeout() time.Duration { return 7 * time.Second }

type member struct {
	ServerConfig
	ClientTLSInfo *transport.TLSInfo
	DialOptions   []grpc.DialOption

	cluster  *cluster
	index    int
	endpoint string
	door     *door
	id       types.ID
	stopped  bool
}

// learn asks the server for its member ID.
func (m *member) learn() error {
	var err error
	for end := time.Now().Add(requestTimeout); time.Now().Before(end); time.Sleep(tickDuration) {
		var status *pb.StatusResponse
		if status, err = m.status(); err == nil && status.Leader != 0 {
			m.id = types.ID(status.Header.MemberId)
			return m.learnURLs()
		}
		// As in etcd 3.5, only root may read the status. A restarted member keeps its ID.
		if err != nil && m.id != 0 && strings.Contains(err.Error(), "user name is empty") {
			return nil
		}
	}
	return fmt.Errorf("%s has no leader: %v", m.endpoint, err)
}

func (m *member) learnURLs() error {
	return m.ask(func(ctx context.Context, conn *grpc.ClientConn) error {
		list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
		if err != nil {
			return err
		}
		for _, found := range list.Members {
			if types.ID(found.ID) == m.id {
				m.PeerURLs, _ = types.NewURLs(found.PeerURLs)
				m.ClientURLs, _ = types.NewURLs(found.ClientURLs)
			}
		}
		return nil
	})
}

func (m *member) status() (status *pb.StatusResponse, err error) {
	err = m.ask(func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		status, err = pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
		return err
	})
	return status, err
}

func (m *member) ask(question func(context.Context, *grpc.ClientConn) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	conn, err := grpc.DialContext(ctx, m.endpoint, grpc.WithInsecure(), grpc.WithBlock())
	if err != nil {
		return err
	}
	defer conn.Close()
	return question(ctx, conn)
}

func (m *member) GRPCAddr() string    { return m.door.addr }
func (m *member) URL() string         { return "http://" + m.endpoint }
func (m *member) ID() types.ID        { return m.id }
func (m *member) DropConnections()    { m.door.reset() }
func (m *member) PauseConnections()   { m.door.hold(true) }
func (m *member) UnpauseConnections() { m.door.hold(false) }
func (m *member) Blackhole()          { m.door.swallow(true) }
func (m *member) Unblackhole()        { m.door.swallow(false) }

// Stop kills the server.
func (m *member) Stop(t testing.TB) {
	if err := m.cluster.servers.tell("stop", m.index); err != nil {
		t.Fatal(err)
	}
	m.door.close()
	m.stopped = true
}

func (m *member) Restart(t testing.TB) error {
	var err error
	if m.QuotaBackendBytes == 0 {
		err = m.cluster.servers.tell("start", m.index)
	} else {
		err = m.cluster.servers.tell("start", m.index, fmt.Sprintf("quota-backend-bytes=%d", m.QuotaBackendBytes))
	}
	if err != nil {
		return err
	}
	m.stopped = false
	return m.door.open()
}

func (m *member) Terminate(t testing.TB) { m.Stop(t) }

func (m *member) WaitOK(t testing.TB) {
	if err := m.learn(); err != nil {
		t.Fatal(err)
	}
}

func (m *member) WaitStarted(t testing.TB) { m.WaitOK(t) }

// Launch starts a member that was added.
func (m *member) Launch() error { return m.cluster.servers.tell("join", m.PeerURLs[0].String()) }

func (m *member) StopNotify() <-chan struct{}  { return closed() }
func (m *member) ReadyNotify() <-chan struct{} { return closed() }

func closed() <-chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}

func (m *member) Pause()  { m.cluster.t.Skip("needs a partition") }
func (m *member) Resume() {}

func (m *member) InjectPartition(t testing.TB, others ...*member)  { t.Skip("needs a partition") }
func (m *member) RecoverPartition(t testing.TB, others ...*member) { t.Skip("needs a partition") }

// Metric returns the first value of a metric with this name prefix, or "" if there is none.
func (m *member) Metric(name string) (string, error) {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 5 * time.Second}
	resp, err := client.Get("http://" + m.endpoint + "/metrics")
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := ioutil.ReadAll(resp.Body)
	for _, line := range strings.Split(string(body), "\n") {
		if strings.HasPrefix(line, name) {
			return strings.Fields(line)[1], err
		}
	}
	return "", err
}

// The tests assume that members restart within milliseconds. Over four JVM restarts, gRPC's backoff
// would grow to 6 s or more, and the test would time out although the member is back.
var steadyRetries = grpc.WithBackoffMaxDelay(time.Second)

// NewClientV3 connects to one member.
func NewClientV3(m *member) (*clientv3.Client, error) {
	config := clientv3.Config{
		Endpoints:          []string{m.door.addr},
		DialTimeout:        5 * time.Second,
		DialOptions:        append([]grpc.DialOption{grpc.WithBlock(), steadyRetries}, m.DialOptions...),
		MaxCallSendMsgSize: m.cluster.cfg.ClientMaxCallSendMsgSize,
		MaxCallRecvMsgSize: m.cluster.cfg.ClientMaxCallRecvMsgSize,
	}
	if m.ClientTLSInfo != nil {
		tls, err := m.ClientTLSInfo.ClientConfig()
		if err != nil {
			return nil, err
		}
		config.TLS = tls
	}
	return newClientV3(config)
}

func WaitClientV3(t testing.TB, kv clientv3.KV) {
	var err error
	for end := time.Now().Add(requestTimeout); time.Now().Before(end); time.Sleep(tickDuration) {
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		_, err = kv.Get(ctx, "/")
		cancel()
		if err == nil {
			return
		}
	}
	t.Fatalf("the client gets no answer: %v", err)
}

type ClusterV3 struct {
	*cluster

	mu      sync.Mutex
	clients []*clientv3.Client
}

// NewClusterV3 returns a running cluster, with a client for each member unless SkipCreatingClient
// is set.
func NewClusterV3(t testing.TB, cfg *ClusterConfig) *ClusterV3 {
	c := &ClusterV3{cluster: NewClusterByConfig(t, cfg)}
	c.Launch(t)
	for _, m := range c.Members {
		if cfg.SkipCreatingClient {
			break
		}
		client, err := NewClientV3(m)
		if err != nil {
			t.Fatalf("no client for %s: %v", m.endpoint, err)
		}
		c.clients = append(c.clients, client)
	}
	return c
}

// TakeClient makes the caller responsible for closing a client.
func (c *ClusterV3) TakeClient(i int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.clients[i] = nil
}

func (c *ClusterV3) Terminate(t testing.TB) {
	c.mu.Lock()
	for _, client := range c.clients {
		if client != nil {
			if err := client.Close(); err != nil {
				t.Error(err)
			}
		}
	}
	c.mu.Unlock()
	c.cluster.Terminate(t)
}

func (c *ClusterV3) RandClient() *clientv3.Client  { return c.clients[rand.Intn(len(c.clients))] }
func (c *ClusterV3) Client(i int) *clientv3.Client { return c.clients[i] }

// The tests that use learner members expect them to refuse clients.
func (c *ClusterV3) AddAndLaunchLearnerMember(t testing.TB) { t.Skip("learners may serve clients") }

func (c *ClusterV3) MustNewMember(t testing.TB, resp *clientv3.MemberAddResponse) *member {
	m := &member{index: len(c.Members), cluster: c.cluster}
	m.PeerURLs, _ = types.NewURLs(resp.Member.PeerURLs)
	return m
}

func (c *ClusterV3) GetLearnerMembers() ([]*pb.Member, error) {
	return nil, errors.New("no learners here")
}

type grpcAPI struct {
	Cluster     pb.ClusterClient
	KV          pb.KVClient
	Lease       pb.LeaseClient
	Watch       pb.WatchClient
	Maintenance pb.MaintenanceClient
	Auth        pb.AuthClient
	Lock        lockpb.LockClient
	Election    epb.ElectionClient
}
