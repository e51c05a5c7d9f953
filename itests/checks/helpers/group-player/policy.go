package main

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A call is what IAM decides about.
type call struct{ action, resource string }

// patterns are one text or a list of texts, with IAM's wildcards.
type patterns []string

func (p *patterns) UnmarshalJSON(text []byte) error {
	if text[0] == '"' {
		text = slices.Concat([]byte("["), text, []byte("]"))
	}
	return json.Unmarshal(text, (*[]string)(p))
}

func (p patterns) match(text string) bool {
	return slices.ContainsFunc(p, func(pattern string) bool {
		expression := strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern))
		return must(regexp.MatchString("^"+expression+"$", text))
	})
}

type statement struct {
	Sid, Effect                 string
	Action, NotAction, Resource patterns
}

func (s statement) covers(c call) bool {
	return s.Resource.match(c.resource) && (s.Action.match(c.action) || s.NotAction != nil && !s.NotAction.match(c.action))
}

// allows follows IAM: one statement must allow the call, and none may deny it.
func allows(statements []statement, c call) bool {
	has := func(effect string) bool {
		return slices.ContainsFunc(statements, func(s statement) bool { return s.Effect == effect && s.covers(c) })
	}
	return has("Allow") && !has("Deny")
}

type rolePolicy struct {
	statements []statement
	mutex      sync.Mutex
	counts     map[string]int // by action
}

// newPolicy refuses what it cannot evaluate, such as a condition.
func newPolicy(text string) *rolePolicy {
	var document struct {
		Version   string
		Statement []statement
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	check(decoder.Decode(&document))
	return &rolePolicy{statements: document.Statement, counts: map[string]int{}}
}

func (p *rolePolicy) admit(c call) bool {
	p.mutex.Lock()
	p.counts[c.action]++
	p.mutex.Unlock()
	return allows(p.statements, c)
}

// review tells which rights were used, and asks the policy about what a node must never do.
func (p *rolePolicy) review() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, action := range slices.Sorted(maps.Keys(p.counts)) {
		say("* the policy has allowed %5d times %s", p.counts[action], action)
	}
	for _, s := range p.statements {
		if unused := slices.DeleteFunc(slices.Clone(s.Action), func(a string) bool { return p.counts[a] > 0 }); s.Effect == "Allow" && len(unused) > 0 {
			say("no node has used %v", unused)
		}
	}

	bucket := "arn:aws:s3:::" + module.bucket
	backup, pack := bucket+"/"+module.folder+"/etcd.snapshot", bucket+"/packages/any.deb"
	broad := append(slices.Clone(p.statements), statement{Effect: "Allow", Action: patterns{"*"}, Resource: patterns{"*"}})
	for _, c := range []call{
		{"s3:DeleteObjectVersion", backup}, {"s3:PutObjectAcl", backup}, {"s3:PutObject", pack}, {"s3:DeleteObject", pack},
		{"s3:PutBucketVersioning", bucket}, {"s3:PutLifecycleConfiguration", bucket}, {"s3:PutBucketPolicy", bucket}, {"s3:DeleteBucket", bucket},
	} {
		require(!allows(broad, c), "with a broad policy beside that of the module, a node may call %s on %s", c.action, c.resource)
	}
	for _, c := range []call{
		{"s3:PutObject", bucket + "/other/etcd.snapshot"}, {"s3:GetObject", "arn:aws:s3:::other/etcd.snapshot"},
		{"secretsmanager:GetSecretValue", "arn:aws:secretsmanager:" + region + ":123456789012:secret:other-abcdef"},
		{"autoscaling:CompleteLifecycleAction", module.groupARN + "-other"}, {"autoscaling:UpdateAutoScalingGroup", module.groupARN},
		{"ec2:CreateLaunchTemplateVersion", "*"}, {"iam:PutRolePolicy", "*"}, {"sns:Publish", "arn:aws:sns:" + region + ":123456789012:other"},
	} {
		require(!allows(p.statements, c), "a node may call %s on %s", c.action, c.resource)
	}
	for _, c := range []call{{"s3:GetBucketVersioning", bucket}, {"s3:GetLifecycleConfiguration", bucket}, {"s3:AbortMultipartUpload", backup}} {
		require(allows(p.statements, c), "a node may not call %s on %s", c.action, c.resource)
	}
	say("* no node may delete a version, change the bucket, or replace the package")
}

// s3Actions follows "Required permissions for Amazon S3 API operations". A key has the method, the target and the subresources.
var s3Actions = map[string]string{
	"GET bucket": "ListBucket", "HEAD bucket": "ListBucket", "GET bucket uploads": "ListBucketMultipartUploads",
	"GET bucket versioning": "GetBucketVersioning", "GET bucket lifecycle": "GetLifecycleConfiguration",
	"GET object": "GetObject", "HEAD object": "GetObject", "PUT object": "PutObject", "DELETE object": "DeleteObject",
	"POST object uploads": "PutObject", "PUT object partNumber uploadId": "PutObject", "POST object uploadId": "PutObject",
	"DELETE object uploadId": "AbortMultipartUpload", "GET object uploadId": "ListMultipartUploadParts",
}

var s3Parameters = []string{"list-type", "prefix", "delimiter", "max-keys", "continuation-token", "start-after", "encoding-type",
	"key-marker", "upload-id-marker", "x-id"}

func callsOfS3(r *http.Request) []call {
	bucket, key, _ := strings.Cut(r.URL.Path[1:], "/")
	words, resource := []string{r.Method, "bucket"}, "arn:aws:s3:::"+bucket
	if key != "" {
		words[1], resource = "object", resource+"/"+key
	}
	words = append(words, slices.DeleteFunc(slices.Sorted(maps.Keys(r.URL.Query())), func(name string) bool { return slices.Contains(s3Parameters, name) })...)
	// The doctor expects to be denied this for its own test object, and review demands that it is.
	if strings.Join(words, " ") == "DELETE object versionId" && strings.Contains(key, "etcd.snapshot.check-") {
		return nil
	}
	action, known := s3Actions[strings.Join(words, " ")]
	require(known, "the player does not know which right %s %s needs", r.Method, r.URL)
	calls := []call{{"s3:" + action, resource}}
	if source := r.Header.Get("X-Amz-Copy-Source"); source != "" {
		require(!strings.Contains(source, "?"), "%s is copied from a version", r.URL)
		calls = append(calls, call{"s3:GetObject", "arn:aws:s3:::" + strings.TrimPrefix(must(url.PathUnescape(source)), "/")})
	}
	if action != "GetObject" && r.Header.Get("If-Match") != "" {
		calls = append(calls, call{"s3:GetObject", resource})
	}
	return calls
}
