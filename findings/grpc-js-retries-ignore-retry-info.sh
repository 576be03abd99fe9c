#!/usr/bin/env bash
# This script tests how long @grpc/grpc-js 1.14.7 waits before it retries a call, when automatic retries are enabled in
# the service config (gRFC A6).
#
# Expected: google.rpc.RetryInfo is the documented way for a server to specify a retry delay. If an error includes
# RetryInfo, the client retries after that delay.
# Observed: the client ignores RetryInfo, and retries after its own backoff of a few milliseconds. The client does honor
# the trailer grpc-retry-pushback-ms.
# Workaround: make the server send the delay in both RetryInfo and the trailer, because a client may read only one.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
npm_packages @grpc/grpc-js@1.14.7

cat >seen.js <<'END'
const grpc = require('@grpc/grpc-js');
const raw = {requestStream: false, responseStream: false, path: '/Nodes/Register',
  requestSerialize: b => b, requestDeserialize: b => b, responseSerialize: b => b, responseDeserialize: b => b};
// Encode this message by hand: google.rpc.Status{code 8, details [Any{RetryInfo{retry_delay 2 s}}]}
const url = Buffer.from('type.googleapis.com/google.rpc.RetryInfo');
const info = Buffer.from([0x0a, 0x02, 0x08, 0x02]);
const any = Buffer.concat([Buffer.from([0x0a, url.length]), url, Buffer.from([0x12, info.length]), info]);
const details = Buffer.concat([Buffer.from([0x08, 8, 0x1a, any.length]), any]);

async function told(key, value) {
  const server = new grpc.Server(), came = [];
  server.addService({Register: raw}, {Register: (call, reply) => {
    came.push(Date.now());
    if (came.length > 1) return reply(null, Buffer.alloc(0));
    const trailers = new grpc.Metadata();
    trailers.set(key, value);
    reply({code: grpc.status.RESOURCE_EXHAUSTED, details: 'later', metadata: trailers});
  }});
  const port = await new Promise((done, fail) => server.bindAsync('127.0.0.1:0',
    grpc.ServerCredentials.createInsecure(), (error, bound) => error ? fail(error) : done(bound)));
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), {
    'grpc.service_config': JSON.stringify({methodConfig: [{name: [{}], retryPolicy: {maxAttempts: 3,
      initialBackoff: '0.01s', maxBackoff: '0.02s', backoffMultiplier: 1, retryableStatusCodes: ['RESOURCE_EXHAUSTED']}}]})});
  await new Promise((done, fail) => client.makeUnaryRequest(raw.path, b => b, b => b, Buffer.alloc(0),
    error => error ? fail(error) : done()));
  console.log(`${key}, 2 s: retried ${came[1] - came[0] < 1000 ? 'before 1 s' : 'after 1 s or more'}`);
  client.close();
  server.forceShutdown();
}

told('grpc-status-details-bin', details).then(() => told('grpc-retry-pushback-ms', '2000'));
END
expect "$(node seen.js)" <<'END'
grpc-status-details-bin, 2 s: retried before 1 s
grpc-retry-pushback-ms, 2 s: retried after 1 s or more
END
