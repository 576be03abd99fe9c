// Registers a node, watches its namespace, and deregisters the node on Ctrl-C.

import {GatewayClient} from './rollcall.js';

const [target, credentials, address] = process.argv.slice(2);
if (!address) {
  console.error('Usage: node register.js GATEWAY CREDENTIALS ADDRESS');
  console.error('Example: node register.js localhost:8090 alpha/node-1 10.0.0.7:5000');
  process.exit(2);
}
const [, ipAddress, port] = /^(.*):(\d+)$/.exec(address);
const client = new GatewayClient(target, credentials);
const stop = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) {
  process.once(name, () => stop.abort());
}

async function follow() {
  for await (const {nodes, leaderId} of client.watch(stop.signal)) {
    console.log(`members: ${[...nodes.keys()].sort((a, b) => a - b)}; leader: ${leaderId ?? 'none'}`);
  }
}

const description = {ipAddress, port: Number(port), capabilities: ['http']};
const registration = client.register(description, stop.signal);
const results = await Promise.allSettled([registration, follow()].map((task) => task.finally(() => stop.abort())));
client.close();
for (const {value, reason} of results) {
  if (value) {
    console.error(`node ${client.nodeId} is no longer registered: ${value}`);
    process.exitCode = 1;
  } else if (reason && reason.name !== 'AbortError') {
    console.error(reason.message);
    process.exitCode = 1;
  }
}
