package main

// With -module, the group, its hooks, the configuration, the rights and the bucket are those that the module has made in moto.

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
)

// module is nil in a group that follows the manual.
var module *rendering

type rendering struct {
	bucket, folder string
	groupARN       string
	policy         *rolePolicy
}

func readModule(m *moto) *rendering {
	var outputs struct {
		BackupURL struct{ Value string } `json:"backup_url"`
		RoleName  struct{ Value string } `json:"role_name"`
	}
	check(json.Unmarshal(must(os.ReadFile(*applied+"/outputs.json")), &outputs))
	store := must(url.Parse(outputs.BackupURL.Value))

	group := m.change("autoscaling", "DescribeAutoScalingGroups", "AutoScalingGroupNames.member.1", groupName).
		at("DescribeAutoScalingGroupsResult", "AutoScalingGroups", "member")
	template := m.change("ec2", "DescribeLaunchTemplateVersions", "LaunchTemplateId", group.at("LaunchTemplate", "LaunchTemplateId").Text,
		"LaunchTemplateVersion.1", group.at("LaunchTemplate", "Version").Text).at("launchTemplateVersionSet", "item", "launchTemplateData")
	userData := must(base64.StdEncoding.DecodeString(template.at("userData").Text))
	check(os.WriteFile(*applied+"/user-data", userData, 0o700))

	document := m.change("iam", "GetRolePolicy", "RoleName", outputs.RoleName.Value, "PolicyName", "e2d").at("GetRolePolicyResult", "PolicyDocument")
	return &rendering{store.Host, strings.Split(store.Path, "/")[1], group.at("AutoScalingGroupARN").Text,
		newPolicy(must(url.PathUnescape(document.Text)))}
}

// guard is the only way from the machines to AWS. It fails if the policy does not allow a call.
func (m *rendering) guard(group http.HandlerFunc) http.HandlerFunc {
	toMoto := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: motoAddress})
	toMoto.ErrorLog = log.New(io.Discard, "", 0) // Nodes cancel requests when they stop.
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		scope := strings.Split(r.Header.Get("Authorization"), "/")
		if len(scope) < 5 {
			require(strings.HasPrefix(r.URL.Path, "/amazon-ssm-"+region+"/"), "%s %s is not signed", r.Method, r.URL)
			toMoto.ServeHTTP(w, r)
			return
		}
		for _, c := range m.callsOf(scope[3], r, body) {
			require(m.policy.admit(c), "the module's policy does not allow %s on %s (%s %s)", c.action, c.resource, r.Method, r.URL)
		}
		if scope[3] == "ec2" || scope[3] == "autoscaling" {
			group(w, r)
		} else {
			toMoto.ServeHTTP(w, r)
		}
	}
}

// callsOf returns what AWS would authorize for a request.
func (m *rendering) callsOf(service string, r *http.Request, body []byte) []call {
	switch service {
	case "s3":
		return callsOfS3(r)
	case "secretsmanager":
		var secret struct{ SecretId string }
		check(json.Unmarshal(body, &secret))
		return []call{{strings.Replace(r.Header.Get("X-Amz-Target"), ".", ":", 1), secret.SecretId}}
	}
	form := must(url.ParseQuery(string(body)))
	c := call{service + ":" + form.Get("Action"), "*"}
	if name := form.Get("AutoScalingGroupName"); name != "" && !strings.Contains(c.action, ":Describe") {
		c.resource = strings.TrimSuffix(m.groupARN, groupName) + name
	}
	if service == "sns" {
		c.resource = form.Get("TopicArn")
	}
	return []call{c}
}
