#!/usr/bin/env bash
# This script tests how @grpc/proto-loader 0.8.1 (with protobufjs 7) handles invalid input in requestSerialize, the
# function that grpc-js clients use to convert JavaScript objects into protobuf messages.
#
# Expected: requestSerialize throws if a field name is unknown, or if a value does not fit the field's type. Hexadecimal
# strings are treated consistently: either all integer types accept them, or none does.
# Observed: every input is accepted without an error. A field spelled as in the .proto file (node_id) is silently
# dropped, because only nodeId is recognized. In an int32 field, 2^32+1 and 1.5 both become 1, and "0x10" becomes 16.
# In a fixed64 field, "0x10" and -1 both become 0. Decimal strings are converted correctly for both types.
# Workaround: use camel case (or keepCase: true), and pass 64-bit numbers as decimal strings.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
npm_packages @grpc/proto-loader@0.8.1

cat >node.proto <<'END'
syntax = "proto3";
message Node {
  int32 node_id = 1;
  fixed64 incarnation = 2;
}
service Nodes {
  rpc Register(Node) returns (Node);
}
END
cat >seen.js <<'END'
const register = require('@grpc/proto-loader').loadSync('node.proto', {longs: String}).Nodes.Register;
for (const node of [
  {node_id: 7}, {nodeId: 7}, {nodeId: 4294967297}, {nodeId: 1.5}, {nodeId: '0x10'},
  {incarnation: '0x10'}, {incarnation: '16'}, {incarnation: -1},
]) {
  const bytes = register.requestSerialize(node);
  console.log(JSON.stringify(node), 'is sent as', JSON.stringify(register.requestDeserialize(bytes)));
}
END
expect "$(node seen.js)" <<'END'
{"node_id":7} is sent as {}
{"nodeId":7} is sent as {"nodeId":7}
{"nodeId":4294967297} is sent as {"nodeId":1}
{"nodeId":1.5} is sent as {"nodeId":1}
{"nodeId":"0x10"} is sent as {"nodeId":16}
{"incarnation":"0x10"} is sent as {"incarnation":"0"}
{"incarnation":"16"} is sent as {"incarnation":"16"}
{"incarnation":-1} is sent as {"incarnation":"0"}
END
