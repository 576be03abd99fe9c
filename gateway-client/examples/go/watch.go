package main

import (
	"context"
	"sort"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	pb "rollcall/v1"
)

// View is the state of the cluster at one revision. Nodes holds the live nodes. Leader is nil if there is no leader.
type View struct {
	Nodes  map[int32]*pb.NodeInfo
	Leader *int32
}

// Members returns the node IDs in ascending order.
func (v *View) Members() []int32 {
	ids := make([]int32, 0, len(v.Nodes))
	for id := range v.Nodes {
		ids = append(ids, id)
	}
	sort.Slice(ids, func(i, j int) bool { return ids[i] < ids[j] })
	return ids
}

// Watch calls changed with the cluster's initial state, and again after each change. It runs until ctx is canceled.
func (c *Client) Watch(ctx context.Context, changed func(*View)) error {
	view := &View{}
	from := &pb.WatchNodesRequest{} // The first request has no revision, so the gateway starts with a snapshot.
	for attempt := 0; ; attempt++ {
		var trailer metadata.MD
		err := c.withGateway(func(gateway pb.GatewayServiceClient) (err error) {
			trailer, err = follow(ctx, gateway, from, view, func() {
				attempt = 0
				changed(view)
			})
			return err
		})
		if err := backOff(ctx, err, trailer, attempt); err != nil {
			return err
		}
	}
}

// follow opens one watch stream and applies its messages to view until the stream fails.
func follow(ctx context.Context, gateway pb.GatewayServiceClient, from *pb.WatchNodesRequest, view *View,
	changed func()) (metadata.MD, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // Cancel the stream on return, so that it does not leak.
	stream, err := gateway.WatchNodes(ctx, from)
	if err != nil {
		return nil, err
	}
	snapshot := map[int32]*pb.NodeInfo{}
	for {
		message, err := stream.Recv()
		if err != nil {
			return stream.Trailer(), err
		}
		if err := applyMessage(message, view, snapshot, from); err != nil {
			from.Reset()
			return nil, err
		}
		if message.GetSnapshot().GetComplete() {
			snapshot = map[int32]*pb.NodeInfo{}
		}
		if message.GetSnapshot().GetComplete() || message.GetChanges() != nil {
			changed()
		}
	}
}

// applyMessage applies a watch message to view. It also records the message's revision in the watch request, so that
// the watch can resume at that revision after an outage.
func applyMessage(message *pb.WatchNodesResponse, view *View, snapshot map[int32]*pb.NodeInfo,
	from *pb.WatchNodesRequest) error {
	switch event := message.Event.(type) {
	case *pb.WatchNodesResponse_Resync:
		return nil // The gateway sends a new snapshot next. Keep the current view until the snapshot is complete.
	case *pb.WatchNodesResponse_Snapshot:
		for _, node := range event.Snapshot.Nodes {
			putNode(snapshot, node)
		}
		if !event.Snapshot.Complete {
			return nil
		}
		view.Nodes, view.Leader = snapshot, event.Snapshot.Leader.LeaderId
	case *pb.WatchNodesResponse_Changes:
		for _, change := range event.Changes.Changes {
			if change.Revision != from.GetAfterRevision()+1 {
				return status.Errorf(codes.Aborted, "the watch stream has a gap just before revision %d", change.Revision)
			}
			from.AfterRevision = &change.Revision
			apply(change, view)
		}
	}
	from.AfterRevision, from.RegistryId, from.Branch = &message.Revision, message.RegistryId, message.Branch
	return nil
}

// putNode stores a live node, or deletes a failed one. The gateway still lists a node after its lease has expired.
func putNode(nodes map[int32]*pb.NodeInfo, node *pb.NodeInfo) {
	if node.Status == "failed" {
		delete(nodes, node.NodeId)
	} else {
		nodes[node.NodeId] = node
	}
}

func apply(change *pb.WatchChange, view *View) {
	switch kind := change.Change.(type) {
	case *pb.WatchChange_Node:
		putNode(view.Nodes, kind.Node)
	case *pb.WatchChange_RemovedNodeId:
		delete(view.Nodes, kind.RemovedNodeId)
	case *pb.WatchChange_Leader:
		view.Leader = kind.Leader.LeaderId
	}
}
