package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// An api answers the nodes for EC2 and Auto Scaling. It writes the states and zones of the group into the answers of moto.
type api struct {
	group  *group
	rights []string
}

func newAPI(g *group) *api {
	if *byTags {
		return &api{g, []string{"ec2:DescribeInstances"}}
	}
	a := &api{group: g}
	for _, row := range inManual(`(?m)^\| ((?:\W*(?:ec2|autoscaling):\w+)+)\W* \| (.*) \|$`) {
		if len(g.hooks) > 0 || !strings.Contains(row[2], "hooks") {
			a.rights = append(a.rights, regexp.MustCompile(`\w+:\w+`).FindAllString(row[1], -1)...)
		}
	}
	return a
}

func (a *api) handle(w http.ResponseWriter, r *http.Request) {
	scope := strings.Split(r.Header.Get("Authorization"), "/")
	if r.ParseForm() != nil || len(scope) < 5 {
		http.Error(w, "this is no signed form", http.StatusBadRequest)
		return
	}
	got := a.answer(scope[3], r.Form)
	w.Header().Set("Content-Type", "text/xml")
	w.WriteHeader(got.code)
	fmt.Fprint(w, got.body)
}

func (a *api) answer(service string, form url.Values) answer {
	action, view := form.Get("Action"), a.group.snapshot()
	// The module's policy has seen the call before.
	allowed := module != nil || slices.Contains(a.rights, service+":"+action)
	switch {
	case service == "ec2" && !allowed:
		return ec2Error(403, "UnauthorizedOperation", "You are not authorized to perform this operation.")
	case service == "ec2":
		return a.describeInstances(form, view)
	case !allowed:
		return groupError(403, "AccessDenied", "User is not authorized to perform: autoscaling:"+action)
	case strings.HasPrefix(action, "Describe"):
		return a.describeGroup(form, view)
	case a.group.act(form):
		return answer{200, fmt.Sprintf("<%[1]sResponse><%[1]sResult/></%[1]sResponse>", action)}
	default:
		return groupError(400, "ValidationError", "No active Lifecycle Action found with instance ID "+form.Get("InstanceId"))
	}
}

func ec2Error(status int, code, message string) answer {
	return answer{status, "<Response><Errors><Error><Code>" + code + "</Code><Message>" + message + "</Message></Error></Errors></Response>"}
}

func groupError(status int, code, message string) answer {
	return answer{status, "<ErrorResponse><Error><Code>" + code + "</Code><Message>" + message + "</Message></Error></ErrorResponse>"}
}

var stateCodes = map[string]string{"pending": "0", "running": "16", "shutting-down": "32", "terminated": "48", "stopping": "64", "stopped": "80"}

func (a *api) describeInstances(form url.Values, view map[string]instance) answer {
	var states []string
	for key := range form {
		value := form.Get(key)
		if _, known := view[value]; !known && strings.HasPrefix(key, "InstanceId.") {
			return ec2Error(400, "InvalidInstanceID.NotFound", "The instance ID '"+value+"' does not exist")
		}
		// For moto, all instances run, so this filter is applied here.
		if filter, _, found := strings.Cut(key, ".Value."); found && form.Get(filter+".Name") == "instance-state-name" {
			states = append(states, value)
			form.Set(key, "running")
		}
	}
	return edit(a.group.moto.describe("ec2", form), func(root *element) {
		root.at("reservationSet").keep(func(reservation *element) bool {
			item := reservation.at("instancesSet", "item")
			s, known := view[item.at("instanceId").Text]
			item.at("placement", "availabilityZone").Text = s.zone
			item.at("instanceState", "name").Text = s.state
			item.at("instanceState", "code").Text = stateCodes[s.state]
			if s.state == "terminated" {
				item.remove("privateIpAddress", "privateDnsName", "networkInterfaceSet", "subnetId", "vpcId")
			}
			return known && (states == nil || slices.Contains(states, s.state))
		})
	})
}

func (a *api) describeGroup(form url.Values, view map[string]instance) answer {
	attached := func(member *element) bool {
		s, known := view[member.at("InstanceId").Text]
		member.at("LifecycleState").Text, member.at("AvailabilityZone").Text = s.lifecycle, s.zone
		return known && s.lifecycle != "Terminated"
	}
	return edit(a.group.moto.describe("autoscaling", form), func(root *element) {
		root.at("DescribeAutoScalingInstancesResult", "AutoScalingInstances").keep(attached)
		root.at("DescribeAutoScalingGroupsResult", "AutoScalingGroups", "member", "Instances").keep(attached)
	})
}

func edit(original answer, change func(*element)) answer {
	if original.code != http.StatusOK {
		return original
	}
	root := parse(original.body)
	change(root)
	return answer{original.code, root.String()}
}
