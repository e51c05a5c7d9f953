package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"time"
)

type instance struct {
	*machine
	id   string
	zone rune
}

// A status is what Amazon knows of an instance.
type status struct {
	*instance
	state        string // in EC2
	lifecycle    string // in the group
	target       string // in the metadata
	interruption time.Time
	wait         *wait
}

// A group leads instances through the lifecycle that the guide of EC2 Auto Scaling describes.
type group struct {
	moto     *moto
	hooks    map[string]hook // by transition
	image    string
	setup    setup
	launched map[rune]int

	mutex    sync.Mutex
	statuses map[string]status
}

func (g *group) snapshot() map[string]status {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return maps.Clone(g.statuses)
}

func (g *group) update(i *instance, change func(*status)) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	s := g.statuses[i.id]
	s.instance = i
	change(&s)
	g.statuses[i.id] = s
}

func (g *group) enter(i *instance, state, lifecycle, target string) {
	g.update(i, func(s *status) { s.state, s.lifecycle, s.target = state, lifecycle, target })
	say("%s is %s, %s", i, state, lifecycle)
}

func (g *group) awaitLifecycle(lifecycle string, instances ...*instance) {
	await(fmt.Sprint(instances, " ", lifecycle), patience, func() error {
		now := g.snapshot()
		return unless(!slices.ContainsFunc(instances, func(i *instance) bool { return now[i.id].lifecycle != lifecycle }), "a hook waits")
	})
}

// create names an instance after its zone and the end of its address. Amazon keeps four addresses and the last of a subnet.
func (g *group) create(zone rune) *instance {
	host := 4 + g.launched[zone]
	g.launched[zone]++
	require(host < 15, "zone %c has no new address left", zone)
	m := &machine{name: fmt.Sprintf("%c%d", zone, host), address: addressIn(zone, host), home: g.image}
	m.container = g.setup.userData && zone == 'a' && host == 4
	check(os.WriteFile(m.configFile(), []byte(g.setup.configuration(m.name)), 0o600))
	return &instance{m, g.moto.runInstance(zone, m.address), zone}
}

func addressIn(zone rune, host int) string { return fmt.Sprintf("10.0.%d.%d", zone-'a'+1, host) }

// launch starts an instance for each letter, and does not wait for the hooks.
func (g *group) launch(zones string) (instances []*instance) {
	for _, zone := range zones {
		instances = append(instances, g.create(zone))
	}
	g.start(instances...)
	return instances
}

func (g *group) start(instances ...*instance) {
	for _, i := range instances {
		g.enter(i, "pending", "Pending", "InService")
	}
	time.Sleep(2 * time.Second)
	for _, i := range instances {
		i.boot()
		go func() {
			g.runHook(i, launching, "Pending:Wait", "InService")
			g.enter(i, "running", "InService", "InService")
		}()
	}
}

// warm returns when a new instance has run for a while, and is stopped in the warm pool.
func (g *group) warm(zone rune, meanwhile func()) *instance {
	i := g.create(zone)
	g.enter(i, "running", "Warmed:Pending", "Warmed:Stopped")
	i.boot()
	g.runHook(i, launching, "Warmed:Pending:Wait", "Warmed:Stopped")
	meanwhile()
	g.enter(i, "stopping", "Warmed:Pending:Proceed", "Warmed:Stopped")
	i.shutDown()
	g.enter(i, "stopped", "Warmed:Stopped", "Warmed:Stopped")
	return i
}

// terminate returns at once. Without a hook, the notice comes at the same moment as SIGTERM.
func (g *group) terminate(instances ...*instance) {
	for _, i := range instances {
		g.enter(i, "running", "Terminating", "Terminated")
		go func() {
			g.runHook(i, terminating, "Terminating:Wait", "Terminated")
			g.enter(i, "shutting-down", g.snapshot()[i.id].lifecycle, "Terminated")
			i.shutDown()
			g.bury(i)
		}()
	}
}

// kill ends instances without any notice.
func (g *group) kill(instances ...*instance) {
	powerOff(instances...)
	g.bury(instances...)
}

// stop powers instances off, and keeps their disks.
func (g *group) stop(instances ...*instance) {
	powerOff(instances...)
	for _, i := range instances {
		g.enter(i, "stopped", "Standby", "Standby")
	}
}

func powerOff(instances ...*instance) {
	var all sync.WaitGroup
	for _, i := range instances {
		all.Go(i.powerOff)
	}
	all.Wait()
}

func (g *group) bury(instances ...*instance) {
	for _, i := range instances {
		g.enter(i, "terminated", "Terminated", "Terminated")
		check(os.RemoveAll("disks/" + i.name))
	}
}

type policy int

const (
	terminateFirst policy = iota
	launchFirst
)

// refresh replaces one instance after the other. It waits only for the new one and its warm-up, and not for the old one.
func (g *group) refresh(old []*instance, order policy, warmUp time.Duration) {
	for n, i := range old {
		next := time.Now().Add(warmUp)
		if order == terminateFirst {
			g.terminate(i)
		}
		g.awaitLifecycle("InService", g.launch(string(i.zone))...)
		if order == launchFirst || n < len(old)-1 {
			time.Sleep(time.Until(next))
		}
		if order == launchFirst {
			g.terminate(i)
		}
	}
	g.awaitLifecycle("Terminated", old...)
}
