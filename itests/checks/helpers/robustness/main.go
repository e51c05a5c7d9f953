// Command robustness puts a cluster that it has not started before etcd's own robustness tests.
// It is a part of itests/checks/robustness, which runs the cluster and causes the faults.
package main

import (
	"errors"
	"fmt"
	"os"

	"go.uber.org/zap"
)

const usage = `usage:
  robustness traffic etcd|kubernetes HISTORY ENDPOINT...   records traffic in the directory HISTORY, until SIGTERM
  robustness validate HISTORY DATADIR...                   judges it, with the logs of the stopped members
  robustness hang ENDPOINT                                 deadlocks the database of a member, until its etcd ends`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "robustness:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	config := zap.NewDevelopmentConfig()
	config.Level.SetLevel(zap.ErrorLevel)
	config.DisableStacktrace = true
	log := zap.Must(config.Build())
	switch {
	case len(args) > 3 && args[0] == "traffic" && traffics[args[1]] != nil:
		return record(log, traffics[args[1]], args[2], args[3:])
	case len(args) > 2 && args[0] == "validate":
		return judge(log, args[1], args[2:])
	case len(args) == 2 && args[0] == "hang":
		return hang(args[1])
	default:
		return errors.New(usage)
	}
}
