package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.uber.org/zap"
	"golang.org/x/time/rate"
)

var traffics = map[string]traffic.Traffic{"etcd": traffic.EtcdPutDeleteLease, "kubernetes": traffic.Kubernetes}

// patience is how long a healthy cluster may take for the first writes, and for the last events.
const patience = time.Minute

// record runs the traffic until SIGTERM, while one watch on each member follows all keys.
func record(log *zap.Logger, kind traffic.Traffic, history string, endpoints []string) error {
	stopped, release := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer release()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	// Each write that times out makes the search for a linearization longer, and the cores are shared.
	traffic.RequestTimeout = time.Second

	ids, began := identity.NewIDProvider(), time.Now()
	clients, watchers := client.NewSet(ids, began), client.NewSet(ids, began)
	if err := traffic.CheckEmptyDatabaseAtStart(ctx, log, endpoints, clients); err != nil {
		return err
	}
	lastRevision, watched := make(chan int64, 1), make(chan error, 1)
	go func() {
		watched <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: log, Endpoints: endpoints, MaxRevisionChan: lastRevision, ClientSet: watchers,
		})
	}()
	// The lists of etcd's traffic read this key, and nothing writes it again. The script may damage its value.
	if _, err := put(clients, endpoints, "key999999", "the-balance-is-100"); err != nil {
		return err
	}
	if _, err := put(clients, endpoints, "ballast", strings.Repeat("x", 1<<20)); err != nil {
		return err
	}
	if err := simulate(ctx, log, kind, clients, endpoints, stopped.Done()); err != nil {
		return err
	}
	// The validation needs a last write that has succeeded.
	revision, err := put(clients, endpoints, "tombstone", "true")
	if err != nil {
		return err
	}
	lastRevision <- revision
	select {
	case err = <-watched:
	case <-time.After(patience):
		err = fmt.Errorf("the watch on a member has not reached revision %d within %v", revision, patience)
	}
	return errors.Join(err, save(log, kind, history, slices.Concat(clients.Reports(), watchers.Reports())))
}

// simulate runs clients that know one member, and clients that know all, until finish is closed.
func simulate(ctx context.Context, log *zap.Logger, kind traffic.Traffic, clients *client.ClientSet,
	endpoints []string, finish <-chan struct{}) error {
	load := traffic.KeyValueVeryLow
	watches := traffic.WatchDefault
	watches.MemberClientCount, watches.ClusterClientCount = len(endpoints), 1
	// Each step of the model copies all keys that ever existed, and Kubernetes keeps creating keys. So the
	// time and memory of the validation grow with the square of the number of requests.
	limiter := rate.NewLimiter(rate.Limit(load.MinimalQPS), load.BurstableQPS)
	keys, storage := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()

	var running sync.WaitGroup
	err := errors.Join(
		traffic.SimulateKeyValueTraffic(ctx, &running, &load, endpoints, clients, kind, traffic.RunTrafficLoopParam{
			QPSLimiter:                         limiter,
			IDs:                                clients.IdentityProvider(),
			LeaseIDStorage:                     identity.NewLeaseIDStorage(),
			NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(load.MaxNonUniqueRequestConcurrency),
			KeyStore:                           keys,
			Storage:                            storage,
			Finish:                             finish,
		}),
		traffic.SimulateWatchTraffic(ctx, &running, &watches, endpoints, clients, kind, traffic.RunWatchLoopParam{
			Config: watches, QPSLimiter: limiter, KeyStore: keys, Storage: storage, Finish: finish, Logger: log,
		}),
		traffic.SimulateCompactionTraffic(ctx, &running, nil, endpoints, clients, kind, traffic.RunCompactLoopParam{
			Period: 10 * time.Second, Finish: finish,
		}))
	if err == nil {
		running.Wait()
	}
	return err
}

// put makes a recorded write, and returns its revision.
func put(clients *client.ClientSet, endpoints []string, key, value string) (int64, error) {
	writer, err := clients.NewClient(endpoints)
	if err != nil {
		return 0, err
	}
	defer writer.Close()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	response, err := writer.Put(ctx, key, value)
	if err != nil {
		return 0, fmt.Errorf("cannot write the key %s: %w", key, err)
	}
	return response.Header.Revision, nil
}

func save(log *zap.Logger, kind traffic.Traffic, history string, reports []report.ClientReport) error {
	saved, err := report.NewTestReport(log, history, nil, &report.TrafficDetail{ExpectUniqueRevision: kind.ExpectUniqueRevision()})
	if err != nil {
		return err
	}
	saved.SetClientReports(reports)
	return saved.SaveEtcdData()
}
