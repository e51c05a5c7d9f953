package main

import (
	"fmt"
	"net/http"
	"strings"
	"time"
)

// metadata is IMDSv2, which knows an instance by the address that asks.
func (g *group) metadata(w http.ResponseWriter, r *http.Request) {
	for _, i := range g.snapshot() {
		if strings.HasPrefix(r.RemoteAddr, i.address+":") {
			i.answer(w, r)
			return
		}
	}
	w.WriteHeader(http.StatusForbidden)
}

func (i instance) answer(w http.ResponseWriter, r *http.Request) {
	const lifetime = "X-aws-ec2-metadata-token-ttl-seconds"
	items := map[string]string{
		"instance-id":                        i.id,
		"local-ipv4":                         i.address,
		"placement/region":                   region,
		"placement/availability-zone":        i.zone,
		"autoscaling/target-lifecycle-state": i.target,
	}
	if module != nil {
		items["iam/security-credentials/"] = "node"
		items["iam/security-credentials/node"] = fmt.Sprintf(
			`{"Code": "Success", "AccessKeyId": %[1]q, "SecretAccessKey": %[1]q, "Token": %[1]q, "Expiration": %[2]q}`,
			credential, time.Now().Add(6*time.Hour).UTC().Format(time.RFC3339))
	}
	if !i.interruption.IsZero() {
		items["spot/instance-action"] = fmt.Sprintf(`{"action": "terminate", "time": %q}`, i.interruption.UTC().Format(time.RFC3339))
	}
	item, exists := items[strings.TrimPrefix(r.URL.Path, "/latest/meta-data/")]
	switch token := "token-" + i.id; {
	case r.Method == http.MethodPut && r.URL.Path == "/latest/api/token" && r.Header.Get(lifetime) != "":
		w.Header().Set(lifetime, r.Header.Get(lifetime))
		fmt.Fprint(w, token)
	case r.Header.Get("X-aws-ec2-metadata-token") != token:
		w.WriteHeader(http.StatusUnauthorized)
	case exists:
		fmt.Fprint(w, item)
	default:
		http.NotFound(w, r)
	}
}
