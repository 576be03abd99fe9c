// This example registers a node, watches its namespace, and deregisters the node on Ctrl-C.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	pb "rollcall/v1"
)

func main() {
	if len(os.Args) != 4 {
		log.Fatal("Usage: register GATEWAY CREDENTIALS ADDRESS\n" +
			"Example: register localhost:8090 alpha/node-1 10.0.0.7:5000")
	}
	host, port, err := net.SplitHostPort(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	portNumber, err := strconv.ParseInt(port, 10, 32)
	if err != nil {
		log.Fatal(err)
	}
	client, err := Dial(os.Args[1], os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	go func() {
		defer stop()
		err := client.Watch(ctx, func(view *View) {
			leader := "none"
			if view.Leader != nil {
				leader = fmt.Sprint(*view.Leader)
			}
			fmt.Printf("members: %v; leader: %s\n", view.Members(), leader)
		})
		if !errors.Is(err, context.Canceled) {
			log.Print(err)
		}
	}()

	node := &pb.RegisterNodeRequest{IpAddress: host, Port: int32(portNumber), Capabilities: []string{"http"}}
	ended, err := client.Register(ctx, node)
	if err == nil {
		log.Fatalf("node %d is no longer registered: %v", client.NodeID, ended)
	}
	if !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}
