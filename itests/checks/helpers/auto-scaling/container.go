package main

import (
	"context"
	"os/exec"
	"slices"
	"strings"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

// On SIGTERM, systemd-nspawn shuts its container down in order.
const containerScript = linkScript + `"$1/boot" "$1" "$4" &
trap 'kill $!; wait $!' TERM
wait $!`

// inContainer returns a command that runs as root beside the container's systemd.
func (m *machine) inContainer(command ...string) *exec.Cmd {
	return bash(`systemd=$(pgrep -x systemd -P "$(pgrep -x systemd-nspawn -P "$1")")
		exec nsenter -t "$systemd" -a env -i PATH=/usr/sbin:/usr/bin "${@:2}"`, slices.Concat([]string{m.pid()}, siteEndpoints, command)...)
}

func (m *machine) expect(wanted string, script string) {
	output, _ := m.inContainer("sh", "-c", script).CombinedOutput() // A failure shows in the output.
	require(strings.TrimSpace(string(output)) == wanted, "%s on %s prints %q, and not %q", script, m, output, wanted)
}

func (m *machine) succeed(arguments ...string) string {
	output, err := m.e2d(arguments...)
	require(err == nil, "e2d %v has failed: %v", arguments, err)
	return output
}

// lifeOfUserData also makes the nodes use as many of their rights as it can.
func lifeOfUserData(t *trial) {
	var made *instance
	for _, i := range t.voters {
		if i.container {
			made = i
		}
	}
	made.expect("active", "systemctl start user-data; systemctl is-active user-data") // "start" waits for the running job.
	made.expect("enabled\nenabled\nactive", "systemctl is-enabled e2d amazon-ssm-agent; systemctl is-active e2d")
	made.expect("e2d 600", "stat -c '%U %a' /etc/e2d/pki/ca.key")
	made.expect("1", "pgrep -c -u e2d -x etcd")
	made.expect("", `grep -rlsF -- "$(sed -n 2p /etc/e2d/pki/ca.key)" /tmp /var/tmp /var/log/user-data.log /run/log`)
	made.expect("e2d 640", "stat -c '%G %a' /etc/e2d.yaml")
	require(strings.Contains(made.succeed("certs", "list"), "shop"), "the node does not know the module's client certificate")
	made.succeed("test-alert")
	t.provokeAlert(made)
	made.succeed("certs", "issue", "billing", "--dir", "/tmp")
	findings, _ := made.e2d("doctor") // It also judges the disk and the clock of this machine.
	require(strings.Contains(findings, "waits for e2d at launches and terminations"), "e2d doctor objects to the group")
	require(strings.Contains(findings, "can be listed, written, read and deleted from"), "e2d doctor objects to the store")

	// This backup is uploaded in parts.
	fill(12)
	made.succeed("snapshot")
	t.awaitAlert(made)
	t.refresh([]*instance{made}, launchFirst, 0)
	t.awaitWhole(patience)
	t.requireUnharmed()

	check(t.session.Close())
	must(t.client.Delete(context.Background(), "/written/", etcd.WithPrefix()))
	t.load = startLoad()
	await("the next client writes", patience, t.hasWritten(time.Now()))
	scaleToZero(t)
}
