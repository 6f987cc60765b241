// A pod that elects with client-go. It prints the same lines as ../member.mjs.
// Like an operator, it has a new identity at each start, and exits when it loses the lead.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	core "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// The settings of Kubernetes' own controllers, and those of leader-elector.
var settings = map[string]leaderelection.LeaderElectionConfig{
	"leases":    {LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second},
	"endpoints": {LeaseDuration: 10 * time.Second, RenewDeadline: 5 * time.Second, RetryPeriod: 2500 * time.Millisecond},
}

func say(event string) { fmt.Println(time.Now().UnixMilli(), event) }

func main() {
	resource, name, _ := strings.Cut(os.Getenv("LOCK"), "/")
	election := settings[resource]
	api := &rest.Config{
		Host:            "https://" + os.Getenv("KUBERNETES_SERVICE_HOST") + ":" + os.Getenv("KUBERNETES_SERVICE_PORT"),
		BearerTokenFile: os.Getenv("ACCOUNT") + "/token",
		TLSClientConfig: rest.TLSClientConfig{CAFile: os.Getenv("ACCOUNT") + "/ca.crt"},
		// As in resourcelock.NewFromKubeconfig.
		Timeout: election.RenewDeadline / 2,
	}
	lock, err := resourcelock.New(
		resource, os.Getenv("POD_NAMESPACE"), name,
		core.NewForConfigOrDie(api), coordination.NewForConfigOrDie(api),
		resourcelock.ResourceLockConfig{Identity: fmt.Sprint(os.Getenv("POD_NAME"), "_", os.Getpid())},
	)
	if err != nil {
		panic(err)
	}
	election.Lock = lock
	election.ReleaseOnCancel = os.Getenv("RELEASE_ON_CANCEL") == "true"
	election.Callbacks = leaderelection.LeaderCallbacks{
		OnStartedLeading: func(context.Context) { say("begins lead") },
		OnStoppedLeading: func() { say("ends lead") },
	}

	running, cancel := context.WithCancel(context.Background())
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	go func() {
		<-terminated
		// ReleaseOnCancel requires that the work ends first.
		say("ends lead")
		cancel()
	}()
	say("begins ready")
	leaderelection.RunOrDie(running, election)
}
