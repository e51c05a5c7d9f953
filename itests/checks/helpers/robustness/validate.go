package main

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// searchLimit is how long the search for a linearization may take.
const searchLimit = 5 * time.Minute

// judge succeeds only if each of etcd's validations has run and has passed.
func judge(log *zap.Logger, history string, dataDirs []string) error {
	reports, err := report.LoadClientReports(history)
	if err != nil {
		return err
	}
	detail, err := report.LoadTrafficDetail(history)
	if err != nil {
		return err
	}
	persisted, err := persistedRequests(log, dataDirs)
	if err != nil {
		return err
	}
	own := ownWrites(persisted, reports)
	answered, failed, events := count(reports)
	fmt.Printf("  %d requests answered, %d failed, %d events of watches, %d writes of e2d\n", answered, failed, events, len(own.KeyValue))
	if events == 0 {
		return errors.New("the watches have got no event, so there is nothing to check")
	}

	dropLostTxns(persisted, reports)
	config := validate.Config{ExpectRevisionUnique: detail.ExpectUniqueRevision}
	result := validate.ValidateAndReturnVisualize(log, config, append(reports, own), persisted, searchLimit)
	return errors.Join(
		verdict("assumptions", result.Assumptions),
		verdict("linearizability", result.Linearization.Result),
		verdict("watches", result.Watch),
		verdict("reads at old revisions", result.Serializable))
}

// verdict is stricter than etcd's own, which counts a validation that was skipped as passed.
func verdict(name string, result validate.Result) error {
	switch result.Status {
	case validate.Success:
		fmt.Printf("  %s: passed\n", name)
		return nil
	case validate.Unknown:
		return fmt.Errorf("%s: skipped", name)
	case validate.Timeout, validate.DeadlineExceeded:
		return fmt.Errorf("%s: no verdict within %v; play fewer faults in a round", name, searchLimit)
	default:
		return fmt.Errorf("%s: %v", name, result)
	}
}

// ownWrites reports e2d's writes as those of one more client, because the model counts revisions.
// The revision in the log leaves only one place for each.
func ownWrites(persisted []model.EtcdRequest, reports []report.ClientReport) (own report.ClientReport) {
	for _, event := range model.NewReplay(persisted).Events {
		if !strings.HasPrefix(event.Key, ownPrefix) {
			continue
		}
		operation := model.EtcdOperation{Type: event.Type}
		if event.Type == model.PutOperation {
			operation.Put = model.PutOptions{Key: event.Key, Value: event.Value}
		} else {
			operation.Delete = model.DeleteOptions{Key: event.Key}
		}
		after, before := period(event.Revision, reports)
		own.KeyValue = append(own.KeyValue, porcupine.Operation{
			ClientId: -1 - len(own.KeyValue),
			Input:    write(operation),
			Output:   model.MaybeEtcdResponse{Persisted: true, PersistedRevision: event.Revision},
			Call:     after,
			Return:   before,
		})
	}
	return own
}

// period tells when a revision was written: after each transaction that saw an earlier one began, and
// before any other was answered. Without these limits, the search tries each write of e2d at each step.
func period(revision int64, reports []report.ClientReport) (after, before int64) {
	after, before = 1, math.MaxInt64
	for _, client := range reports {
		for _, operation := range client.KeyValue {
			switch response := operation.Output.(model.MaybeEtcdResponse); {
			case response.Txn == nil:
			case response.Revision < revision:
				after = max(after, operation.Call)
			default:
				before = min(before, operation.Return)
			}
		}
	}
	return after, before
}

// dropLostTxns removes each failed transaction with a put that no member has logged. etcd's validation keeps such a transaction if
// any other request has deleted one of its keys, and each one doubles the search. Removing a failed request cannot hide an error:
// if it had an effect, the model has no explanation for that effect.
func dropLostTxns(persisted []model.EtcdRequest, reports []report.ClientReport) {
	logged := map[model.PutOptions]bool{}
	for _, request := range persisted {
		for _, put := range puts(request) {
			logged[put] = true
		}
	}
	for i := range reports {
		reports[i].KeyValue = slices.DeleteFunc(reports[i].KeyValue, func(operation porcupine.Operation) bool {
			return operation.Output.(model.MaybeEtcdResponse).Error != "" &&
				slices.ContainsFunc(puts(operation.Input.(model.EtcdRequest)), func(put model.PutOptions) bool { return !logged[put] })
		})
	}
}

// puts returns the keys and values in both branches of a transaction.
func puts(request model.EtcdRequest) (all []model.PutOptions) {
	if request.Type != model.Txn {
		return nil
	}
	for _, operation := range request.Txn.AllOperations() {
		if operation.Type == model.PutOperation {
			all = append(all, model.PutOptions{Key: operation.Put.Key, Value: operation.Put.Value})
		}
	}
	return all
}

// count leaves out the streamed reads of the traffic that an etcd before 3.7 does not know.
func count(reports []report.ClientReport) (answered, failed, events int) {
	for _, client := range reports {
		events += client.WatchEventCount()
		for _, operation := range client.KeyValue {
			if problem := operation.Output.(model.MaybeEtcdResponse).Error; problem == "" {
				answered++
			} else if !strings.Contains(problem, "Unimplemented") {
				failed++
			}
		}
	}
	return answered, failed, events
}
