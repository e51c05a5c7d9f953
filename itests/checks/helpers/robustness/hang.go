package main

import (
	"context"
	"errors"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// hang acts like a backup job that has stopped reading, and then asks for a defragmentation, which
// waits for the backup while it holds the database. Raft goes on voting and writing its log. With
// a small, fixed window, the ballast of one megabyte is enough to stall the backup.
func hang(endpoint string) error {
	connection, err := grpc.NewClient(endpoint,
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithStaticStreamWindowSize(64<<10))
	if err != nil {
		return err
	}
	defer connection.Close()
	member := pb.NewMaintenanceClient(connection)
	backup, err := member.Snapshot(context.Background(), &pb.SnapshotRequest{})
	if err == nil {
		_, err = backup.Recv()
	}
	if err != nil {
		return fmt.Errorf("the backup has not begun: %w", err)
	}
	if _, err = member.Defragment(context.Background(), &pb.DefragmentRequest{}); err == nil {
		return errors.New("the defragmentation has succeeded, so the member does not hang")
	}
	return nil
}
