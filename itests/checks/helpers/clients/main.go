// The programs of itests/checks/clients and itests/benchmarks/recording that use etcd's Go client, and a load balancer for all clients.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const pause = 500 * time.Millisecond

func main() {
	address := os.Args[2]
	switch os.Args[1] {
	case "balance":
		balance(address, os.Args[3])
	case "fill":
		client := connect(address)
		for range 2000 {
			must(client.Put(context.Background(), "/filler", ""))
		}
	case "hold":
		hold(connect(address), os.Args[3])
	case "peak":
		peak(address, must(strconv.Atoi(os.Args[3])), os.Args[4])
	case "work":
		work(connect(address), connect(address))
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect(address string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: []string{address}, Username: "app", Password: "own", Logger: zap.NewNop()}))
}

// balance passes each connection on to the address that a file has at that time.
func balance(address, file string) {
	listener := must(net.Listen("tcp", address))
	for {
		go forward(must(listener.Accept()), file)
	}
}

// forward queues a connection until the member is up. Refused clients would back off for up to two minutes, depending on the outage.
func forward(client net.Conn, file string) {
	for ; ; time.Sleep(pause) {
		if member, err := net.Dial("tcp", strings.TrimSpace(string(must(os.ReadFile(file))))); err == nil {
			go pass(client, member)
			pass(member, client)
			return
		}
	}
}

func pass(to, from net.Conn) {
	defer to.Close()
	io.Copy(to, from)
}

// hold has two locks until a file is deleted: one of etcd's own kind, and a plain key. Their sessions go on.
func hold(client *clientv3.Client, file string) {
	ctx := context.Background()
	mutex := concurrency.NewMutex(must(concurrency.NewSession(client, concurrency.WithTTL(300))), "/held/mutex")
	must(0, mutex.Lock(ctx))
	lease := must(concurrency.NewSession(client, concurrency.WithTTL(300))).Lease()
	must(client.Put(ctx, "/held/plain", fmt.Sprint(int64(lease)), clientv3.WithLease(lease)))
	for err := os.WriteFile(file, nil, 0o600); err == nil; _, err = os.Stat(file) {
		time.Sleep(pause)
	}
	must(0, mutex.Unlock(ctx))
	must(client.Delete(ctx, "/held/plain"))
	select {}
}

// work writes the time under a lock, and prints what its watch sees. The writer has no stream, whose opening would make it log in.
func work(client, writer *clientv3.Client) {
	go watch(client)
	for ; ; time.Sleep(pause) {
		if err := write(client, writer); err != nil {
			log.Print(err)
		}
	}
}

func write(client, writer *clientv3.Client) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	begin := fmt.Sprint(time.Now().Unix())
	session, err := concurrency.NewSession(client, concurrency.WithTTL(10), concurrency.WithContext(ctx))
	if err != nil {
		return err
	}
	defer session.Close()
	if err = concurrency.NewMutex(session, "/go/lock").Lock(ctx); err == nil {
		_, err = writer.Put(ctx, "/go/time", begin)
	}
	return err
}

// watch begins anew only when etcd has ended the watch.
func watch(client *clientv3.Client) {
	for ; ; time.Sleep(pause) {
		for answer := range client.Watch(context.Background(), "/go/time") {
			for _, event := range answer.Events {
				fmt.Println(string(event.Kv.Value))
			}
		}
	}
}
