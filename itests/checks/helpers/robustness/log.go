package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/datadir"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

// ownPrefix begins the keys that e2d itself writes, such as its lock.
const ownPrefix = "/_e2d"

// ownTxns holds e2d's transactions, by the value of the put that stands in for each. etcd's parser
// cannot take them: it panics when a revision of creation is compared, and drops the lease of a put.
type ownTxns map[string]*pb.TxnRequest

// persistedRequests returns what the members have logged, from the first entry on.
func persistedRequests(log *zap.Logger, dataDirs []string) ([]model.EtcdRequest, error) {
	scratch, err := os.MkdirTemp("", "robustness")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(scratch)
	own := ownTxns{}
	var copies []string
	for i, dir := range dataDirs {
		copies = append(copies, filepath.Join(scratch, strconv.Itoa(i)))
		if err = own.copyLog(log, dir, copies[i]); err != nil {
			return nil, fmt.Errorf("cannot copy the log in %s: %w", dir, err)
		}
	}
	requests, err := report.PersistedRequests(log, copies)
	if err != nil {
		return nil, err
	}
	return own.resolve(requests)
}

// copyLog writes a copy of a member's log that etcd's parser can read.
func (own ownTxns) copyLog(log *zap.Logger, from, to string) error {
	state, entries, err := report.ReadWAL(log, from)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.GetType() == raftpb.EntryNormal {
			if entry.Data, err = own.readable(entry.Data); err != nil {
				return err
			}
		}
	}
	copied, err := wal.Create(log, datadir.ToWALDir(to), nil)
	if err != nil {
		return err
	}
	defer copied.Close()
	return copied.Save(state, entries)
}

// readable leaves the requests of the traffic as they are, and empties those that change no key,
// such as alarms and requests of the v2 API. A write that it emptied would fail the validation.
func (own ownTxns) readable(data []byte) ([]byte, error) {
	var request pb.InternalRaftRequest
	if proto.Unmarshal(data, &request) != nil {
		return nil, nil
	}
	switch txn := request.Txn; {
	case len(txn.GetCompare()) == 1 && bytes.HasPrefix(txn.Compare[0].Key, []byte(ownPrefix)):
		if !isGuardedPut(txn) {
			return nil, fmt.Errorf("this transaction of e2d cannot be given to the model: %v", txn)
		}
		id := strconv.FormatUint(request.Header.GetID(), 16)
		own[id] = txn
		return proto.Marshal(&pb.InternalRaftRequest{Put: &pb.PutRequest{Key: txn.Compare[0].Key, Value: []byte(id)}})
	case txn != nil, request.Put != nil, request.DeleteRange != nil, request.Compaction != nil,
		request.LeaseGrant != nil, request.LeaseRevoke != nil:
		return data, nil
	default:
		return nil, nil
	}
}

// isGuardedPut tells whether a transaction puts a key if it was created or modified at some revision.
func isGuardedPut(txn *pb.TxnRequest) bool {
	guard := txn.Compare[0]
	return guard.Result == pb.Compare_EQUAL && (guard.Target == pb.Compare_CREATE || guard.Target == pb.Compare_MOD) &&
		len(txn.Success) == 1 && bytes.Equal(txn.Success[0].GetRequestPut().GetKey(), guard.Key)
}

// resolve replaces each stand-in by e2d's put if its condition held in the model, and drops it otherwise.
func (own ownTxns) resolve(requests []model.EtcdRequest) ([]model.EtcdRequest, error) {
	state, err := model.NewReplay(requests).StateForRevision(1)
	if err != nil {
		return nil, err
	}
	var resolved []model.EtcdRequest
	created := map[string]int64{}
	for _, request := range requests {
		if txn := own.behind(request); txn != nil {
			guard, put := txn.Compare[0], txn.Success[0].GetRequestPut()
			key := string(put.Key)
			var modified int64
			if value, exists := state.GetValue(key); exists {
				modified = value.ModRevision
			} else {
				created[key] = 0
			}
			if guard.Target == pb.Compare_MOD && guard.GetModRevision() != modified ||
				guard.Target == pb.Compare_CREATE && guard.GetCreateRevision() != created[key] {
				continue
			}
			if modified == 0 {
				created[key] = state.Revision + 1
			}
			request = write(model.EtcdOperation{
				Type: model.PutOperation,
				Put:  model.PutOptions{Key: key, Value: model.ToValueOrHash(string(put.Value)), LeaseID: put.Lease},
			})
		}
		state, _ = state.Step(request)
		resolved = append(resolved, request)
	}
	return resolved, nil
}

// behind returns the transaction for which a request stands in, or nil.
func (own ownTxns) behind(request model.EtcdRequest) *pb.TxnRequest {
	if request.Type != model.Txn || len(request.Txn.OperationsOnSuccess) != 1 {
		return nil
	}
	return own[request.Txn.OperationsOnSuccess[0].Put.Value.Value]
}

func write(operation model.EtcdOperation) model.EtcdRequest {
	return model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{OperationsOnSuccess: []model.EtcdOperation{operation}}}
}
