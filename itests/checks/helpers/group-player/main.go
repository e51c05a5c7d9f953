// Command auto-scaling plays AWS for the machines of itests/lib/auto-scaling.sh: EC2, Auto Scaling with its lifecycle, the metadata
// of each instance, and IAM. It ends when a node does what AWS would not accept.
package main

import (
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"regexp"
	"time"
)

var (
	host     = flag.String("host", "", "the address at which the machines reach this program")
	manual   = flag.String("manual", "", "the page of the manual with the hooks and the rights")
	hasHooks = flag.Bool("hooks", false, "add the hooks of the manual")
	byTags   = flag.Bool("tags", false, "grant only the right that aws/tags needs")
	applied  = flag.String("module", "", "the directory in which itests/checks/aws-module has applied the module")
)

const (
	motoAddress = "127.0.0.1:5000"
	region      = "us-east-1"
	credential  = "only-a-test"
)

func main() {
	flag.Parse()
	g := &group{moto: newMoto(), hooks: map[string]hook{}, instances: map[string]instance{}}
	if *hasHooks {
		g.putHooks()
	}
	if *hasHooks || *applied != "" {
		g.readHooks()
	}
	api := newAPI(g).handle
	if *applied != "" {
		module = readModule(g.moto)
		api = module.guard(api)
	}
	serve(*host+":8000", api)
	serve(*host+":8001", g.metadata)
	serve("127.0.0.1:8002", g.control)
	select {}
}

func serve(address string, handler http.HandlerFunc) {
	listener := must(net.Listen("tcp", address))
	go func() { check(http.Serve(listener, handler)) }()
}

func say(format string, values ...any) {
	fmt.Println(time.Now().Format(time.TimeOnly), fmt.Sprintf(format, values...))
}

func require(holds bool, format string, values ...any) {
	if !holds {
		say("FAILED: "+format, values...)
		os.Exit(1)
	}
}

// check and must are for errors of the player, which say nothing about e2d.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// inManual returns all matches in the manual, with their groups.
func inManual(pattern string) [][]string {
	matches := regexp.MustCompile(pattern).FindAllStringSubmatch(string(must(os.ReadFile(*manual))), -1)
	require(matches != nil, "the manual has nothing like %q", pattern)
	return matches
}
