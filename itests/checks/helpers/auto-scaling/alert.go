package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

// provokeAlert makes a node the leader, because that sends the alerts, and ages the client certificate of the manual by 355 days.
func (t *trial) provokeAlert(sender *instance) {
	id := seats()[sender.peerURL()]
	t.awaitWhole(patience)
	must(ask(t.voters[0].address, 10*time.Second, func(ctx context.Context, c *etcd.Client) (*etcd.MoveLeaderResponse, error) {
		return c.MoveLeader(ctx, id)
	}))

	ca := must(tls.LoadX509KeyPair(*applied+"/pki/ca.crt", *applied+"/pki/ca.key"))
	client := must(tls.LoadX509KeyPair(*applied+"/shop.crt", *applied+"/shop.key")).Leaf
	client.NotBefore, client.NotAfter = client.NotBefore.AddDate(0, 0, -355), client.NotAfter.AddDate(0, 0, -355)
	aged := must(x509.CreateCertificate(rand.Reader, client, ca.Leaf, client.PublicKey, ca.PrivateKey))
	remember := sender.inContainer("e2d", "certs", "remember", "-")
	remember.Stdin = bytes.NewReader(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: aged}))
	output, err := remember.CombinedOutput()
	require(err == nil, "e2d certs remember has failed: %s", output)
}

// awaitAlert reads the queue that the check has subscribed to the module's topic.
func (t *trial) awaitAlert(sender *instance) {
	var name string
	for _, member := range must(t.client.MemberList(context.Background())).Members {
		if member.PeerURLs[0] == sender.peerURL() {
			name = member.Name
		}
	}
	await("the queue has the alert of "+sender.name, patience, func() error {
		message := t.moto.change("sqs", "ReceiveMessage", "QueueUrl", "http://"+motoAddress+"/123456789012/alerts", "VisibilityTimeout", "3600").
			at("ReceiveMessageResult", "Message", "Body").Text
		if message != "" {
			say("the queue has %s", message)
		}
		return unless(strings.Contains(message, "shop expires") && strings.Contains(message, `"node":"`+name+`"`), "it has not arrived")
	})
}
