package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
)

// A setup is how a case begins.
type setup struct {
	zones    string // a letter for each instance
	size     int    // of the cluster; by default 3
	hooks    bool
	byTags   bool
	large    bool
	noCloud  bool // the nodes have a static list of peers, and share a directory as their store
	earlier  bool // the first instances run the earlier release
	userData bool // the first instance boots systemd, and runs the module's user data
}

// isPlayable tells whether the case fits the group. That of the module has three members of this version, and finds them itself.
func (s setup) isPlayable() bool {
	if *applied == "" {
		return !s.userData
	}
	return s.size == 0 && !s.byTags && !s.earlier
}

// A trial is a group whose cluster serves a load, and has a backup.
type trial struct {
	*group
	*load
	api *api
	// These are as of the last awaitWhole. The leader is the first voter.
	voters, spares []*instance
}

func begin(s setup) *trial {
	require(os.Getpid() == 1, "the player changes the network, so it runs only in the namespaces of its check")
	check(os.Chdir(*directory))
	s.size = cmp.Or(s.size, 3)
	if s.large {
		separateDisks()
	}
	buildSite()
	g := &group{moto: newMoto(), hooks: map[string]hook{}, image: *appliance, setup: s,
		launched: map[rune]int{}, statuses: map[string]status{}}
	if *applied != "" {
		module = readModule(g.moto)
		g.readHooks()
	} else if s.hooks {
		g.putHooks()
		g.readHooks()
	}
	t := &trial{group: g, api: newAPI(g)}
	if s.byTags {
		t.api.rights = []string{"ec2:DescribeInstances"}
	}
	if module != nil {
		serve(apiAddress, module.guard(t.api.handle))
	} else {
		serve(apiAddress, t.api.handle)
	}
	serve(metadataAddress, g.metadata)
	if s.earlier {
		g.image = *earlier
	}
	g.awaitLifecycle("InService", g.launch(s.zones)...)
	g.image = *appliance
	t.awaitWhole(patience)
	await("there is a backup", patience, func() error { return unless(hasBackup(), "the store has none") })
	if s.large {
		fill(*megabytes)
		// All machines share the cores, which cannot also catch up on a gigabyte of changes during the case.
		await("the large values are backed up", 2*patience, func() error {
			_, err := t.voters[0].e2d("snapshot")
			return err
		})
		t.awaitWhole(patience)
	}
	t.load = startLoad()
	time.Sleep(5 * time.Second)
	return t
}

func hasBackup() bool {
	if module != nil {
		return module.hasBackup()
	}
	return countBackups() > 0
}

// countBackups counts in MinIO's bucket and in the shared directory.
func countBackups() int { return len(must(filepath.Glob("disks/*/backups/prod/*.history/2*.json"))) }

// members returns the IDs of voters and learners by their peer URLs.
func members() (map[string]uint64, error) {
	return ask(router, 3*time.Second, func(ctx context.Context, c *etcd.Client) (map[string]uint64, error) {
		list, err := c.MemberList(ctx)
		if err != nil {
			return nil, err
		}
		ids := map[string]uint64{}
		for _, member := range list.Members {
			ids[member.PeerURLs[0]] = member.ID
		}
		return ids, nil
	})
}

func seats() map[string]uint64 {
	ids, err := members()
	for attempt := 0; err != nil; attempt++ {
		require(attempt < 10, "the members cannot be listed: %v", err)
		time.Sleep(time.Second)
		ids, err = members()
	}
	return ids
}

func (m *machine) peerURL() string { return "https://" + m.address + ":2380" }

// readiness returns the answer of /ready, or why there is none.
func (m *machine) readiness() string {
	client := http.Client{Timeout: 2 * time.Second}
	response, err := client.Get("http://" + m.address + ":7981/ready")
	if err != nil {
		return err.Error()
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err.Error()
	}
	return strings.TrimSpace(string(body))
}

// awaitWhole waits until all seats are held by ready voters on instances that stay.
func (t *trial) awaitWhole(limit time.Duration) {
	await("the cluster is whole", limit, t.survey)
	say("the voters are %v, and the spares %v", t.voters, t.spares)
}

func (t *trial) survey() error {
	t.voters, t.spares = nil, nil
	var answers string
	for _, s := range t.snapshot() {
		if s.target != "InService" || !s.interruption.IsZero() {
			continue
		}
		readiness := s.readiness()
		answers += fmt.Sprintf("\n  %s: %s", s.name, readiness)
		if strings.Contains(readiness, `"ready":true`) {
			t.voters = append(t.voters, s.instance)
		} else {
			t.spares = append(t.spares, s.instance)
		}
	}
	if len(t.voters) != t.setup.size {
		return fmt.Errorf("%d nodes are ready:%s", len(t.voters), answers)
	}
	ids, err := members()
	if len(ids) != t.setup.size {
		return fmt.Errorf("the members are %v (%v):%s", ids, err, answers)
	}
	for n, i := range slices.Clone(t.voters) {
		own, err := ask(i.address, 3*time.Second, func(ctx context.Context, c *etcd.Client) (*etcd.StatusResponse, error) {
			return c.Status(ctx, c.Endpoints()[0])
		})
		if err != nil || own.IsLearner || own.Header.MemberId != ids[i.peerURL()] {
			return fmt.Errorf("%s is ready, but no voter of %v (%v)", i, ids, err)
		}
		if own.Leader == own.Header.MemberId {
			t.voters[0], t.voters[n] = i, t.voters[0]
		}
	}
	return takesWrite(router)
}

func awaitService(limit time.Duration) {
	await("the cluster serves", limit, func() error { return takesWrite(router) })
}

func zonesOf(instances ...*instance) string {
	var zones []rune
	for _, i := range instances {
		zones = append(zones, i.zone)
	}
	slices.Sort(zones)
	return string(zones)
}
