// Repeatedly calls the given xDS targets, such as xds:///raft, and prints the result whenever it changes.

import {setTimeout as sleep} from 'node:timers/promises';
import grpc from '@grpc/grpc-js';
import {register} from '@grpc/grpc-js-xds';

register();
const clients = process.argv.slice(2).map((target) => new grpc.Client(target, grpc.credentials.createInsecure()));

// This example calls the standard gRPC health service. An empty request checks the health of the whole server.
// To call your own services, use generated clients instead.
const check = (client) => new Promise((resolve) => {
  const identity = (bytes) => bytes;
  client.makeUnaryRequest('/grpc.health.v1.Health/Check', identity, identity, Buffer.alloc(0), new grpc.Metadata(),
    {deadline: Date.now() + 30_000}, (error) => resolve(error ? `failed: ${error.message}` : 'succeeded'));
});

let previous;
while (true) {
  for (const client of clients) {
    const result = await check(client);
    if (result !== previous) {
      console.log(result);
    }
    previous = result;
  }
  await sleep(100);
}
