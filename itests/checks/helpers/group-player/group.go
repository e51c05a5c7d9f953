package main

import (
	"fmt"
	"maps"
	"net/http"
	"sync"
	"time"
)

// An instance is what Amazon knows of a machine.
type instance struct {
	id, address, zone string
	state             string // in EC2
	lifecycle         string // in the group
	target            string // in the metadata
	interruption      time.Time
	wait              *wait
}

// A group leads instances through the lifecycle that the guide of EC2 Auto Scaling describes.
type group struct {
	moto  *moto
	hooks map[string]hook // by transition

	mutex     sync.Mutex
	instances map[string]instance // by ID
}

// control takes the events of the script. It answers with the ID of a new instance, or with the lifecycle of an existing one.
func (g *group) control(w http.ResponseWriter, r *http.Request) {
	id := r.FormValue("id")
	switch r.URL.Path[1:] {
	case "create":
		fmt.Fprintln(w, g.create(r.FormValue("address"), r.FormValue("zone")))
		return
	case "start":
		g.enter(id, "pending", "Pending", "InService")
	case "booted":
		go func() {
			g.runHook(id, launching, "Pending:Wait", "InService")
			g.enter(id, "running", "InService", "InService")
		}()
	case "interrupt":
		g.update(id, func(i *instance) { i.interruption = time.Now().Add(2 * time.Minute) })
	case "terminate": // It returns when the machine has to shut down.
		g.enter(id, "running", "Terminating", "Terminated")
		g.runHook(id, terminating, "Terminating:Wait", "Terminated")
		g.enter(id, "shutting-down", g.snapshot()[id].lifecycle, "Terminated")
	case "stopped":
		g.enter(id, "stopped", "Standby", "Standby")
	case "terminated":
		g.enter(id, "terminated", "Terminated", "Terminated")
	case "review":
		module.policy.review()
	case "lifecycle":
	default:
		http.NotFound(w, r)
	}
	fmt.Fprintln(w, g.snapshot()[id].lifecycle)
}

func (g *group) create(address, zone string) string {
	id := g.moto.runInstance(address)
	g.update(id, func(i *instance) { *i = instance{id: id, address: address, zone: region + zone} })
	g.enter(id, "pending", "Pending", "InService")
	return id
}

func (g *group) snapshot() map[string]instance {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return maps.Clone(g.instances)
}

func (g *group) update(id string, change func(*instance)) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	i := g.instances[id]
	change(&i)
	g.instances[id] = i
}

func (g *group) enter(id, state, lifecycle, target string) {
	g.update(id, func(i *instance) {
		if i.state != state || i.lifecycle != lifecycle {
			say("%s is %s, %s", i.address, state, lifecycle)
		}
		i.state, i.lifecycle, i.target = state, lifecycle, target
	})
}
