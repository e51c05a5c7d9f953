package main

import (
	"net/url"
	"strings"
	"time"
)

const (
	launching   = "autoscaling:EC2_INSTANCE_LAUNCHING"
	terminating = "autoscaling:EC2_INSTANCE_TERMINATING"
)

type hook struct {
	name    string
	timeout time.Duration
}

// A wait is a lifecycle action that has not been completed.
type wait struct {
	hook
	expiry    *time.Timer
	completed chan struct{}
}

// putHooks adds the hooks of the manual.
func (g *group) putHooks() {
	for _, f := range inManual("(?m)^. `(e2d\\S*)` . `(\\S+)` . (\\d+) s . `(\\w+)` .$") {
		g.moto.change("autoscaling", "PutLifecycleHook", "AutoScalingGroupName", groupName,
			"LifecycleHookName", f[1], "LifecycleTransition", f[2], "HeartbeatTimeout", f[3], "DefaultResult", f[4])
	}
}

func (g *group) readHooks() {
	answer := g.moto.change("autoscaling", "DescribeLifecycleHooks", "AutoScalingGroupName", groupName)
	for _, h := range answer.at("DescribeLifecycleHooksResult", "LifecycleHooks").Children {
		g.hooks[h.at("LifecycleTransition").Text] = hook{h.at("LifecycleHookName").Text, must(time.ParseDuration(h.at("HeartbeatTimeout").Text + "s"))}
	}
	require(len(g.hooks) == 2, "the group does not have a hook for launches and one for terminations")
}

func (g *group) runHook(id, transition, lifecycle, target string) {
	h, exists := g.hooks[transition]
	if !exists {
		return
	}
	expiry := time.AfterFunc(h.timeout, func() { require(false, "the hook %s of %s has timed out", h.name, id) })
	defer expiry.Stop()
	w := &wait{h, expiry, make(chan struct{})}
	g.update(id, func(i *instance) { i.wait = w })
	g.enter(id, "running", lifecycle, target)
	<-w.completed
	g.enter(id, "running", strings.Replace(lifecycle, "Wait", "Proceed", 1), target)
}

// act takes a heartbeat or a completion, and tells whether such a lifecycle action was active.
func (g *group) act(form url.Values) bool {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	i := g.instances[form.Get("InstanceId")]
	if i.wait == nil || i.wait.name != form.Get("LifecycleHookName") || form.Get("AutoScalingGroupName") != groupName {
		return false
	}
	i.wait.expiry.Reset(i.wait.timeout)
	if form.Get("Action") == "CompleteLifecycleAction" {
		require(form.Get("LifecycleActionResult") == "CONTINUE", "%s does not let the group continue: %v", i.address, form)
		close(i.wait.completed)
		i.wait = nil
		g.instances[i.id] = i
	}
	return true
}
