package main

import (
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
)

const groupName = "etcd"

type answer struct {
	code int
	body string
}

// moto holds the group, its hooks and its instances. It is slow, so its answers are kept until the next change.
type moto struct {
	subnet  string
	mutex   sync.Mutex
	answers map[string]answer
}

func newMoto() *moto {
	m := &moto{answers: map[string]answer{}}
	vpc := m.change("ec2", "CreateVpc", "CidrBlock", "10.0.0.0/16").at("vpc", "vpcId").Text
	m.subnet = m.change("ec2", "CreateSubnet", "VpcId", vpc, "CidrBlock", "10.0.0.0/24").at("subnet", "subnetId").Text
	if *applied != "" {
		// The instances that moto has launched for the module are only records, and the player's take their place.
		m.change("autoscaling", "UpdateAutoScalingGroup", "AutoScalingGroupName", groupName, "MinSize", "0", "MaxSize", "33", "DesiredCapacity", "0")
		return m
	}
	m.change("autoscaling", "CreateLaunchConfiguration", "LaunchConfigurationName", groupName, "ImageId", "ami-1", "InstanceType", "m5.large")
	m.change("autoscaling", "CreateAutoScalingGroup", "AutoScalingGroupName", groupName, "LaunchConfigurationName", groupName,
		"MinSize", "0", "MaxSize", "33", "DesiredCapacity", "0", "VPCZoneIdentifier", m.subnet)
	return m
}

func (m *moto) runInstance(address string) string {
	id := m.change("ec2", "RunInstances", "ImageId", "ami-1", "InstanceType", "m5.large", "MinCount", "1", "MaxCount", "1",
		"SubnetId", m.subnet, "PrivateIpAddress", address, "TagSpecification.1.ResourceType", "instance",
		"TagSpecification.1.Tag.1.Key", "etcd", "TagSpecification.1.Tag.1.Value", "prod").at("instancesSet", "item", "instanceId").Text
	m.change("autoscaling", "AttachInstances", "AutoScalingGroupName", groupName, "InstanceIds.member.1", id)
	return id
}

func (m *moto) change(service, action string, pairs ...string) *element {
	form := url.Values{"Action": {action}}
	for n := 0; n < len(pairs); n += 2 {
		form.Set(pairs[n], pairs[n+1])
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	clear(m.answers)
	got := askMoto(service, form.Encode())
	require(got.code == http.StatusOK, "moto refuses %s: %s", action, got.body)
	return parse(got.body)
}

func (m *moto) describe(service string, form url.Values) answer {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	query := form.Encode()
	if _, known := m.answers[query]; !known {
		m.answers[query] = askMoto(service, query)
	}
	return m.answers[query]
}

func askMoto(service, query string) answer {
	request := must(http.NewRequest(http.MethodPost, "http://"+motoAddress, strings.NewReader(query)))
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Authorization", authorization(service))
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	return answer{response.StatusCode, string(must(io.ReadAll(response.Body)))}
}

// moto takes the service and the region from this header, and checks no signature.
func authorization(service string) string {
	return "AWS4-HMAC-SHA256 Credential=test/20200101/" + region + "/" + service + "/aws4_request, Signature=0"
}
