// A minimal Rollcall client to copy and adapt. It follows the rules in docs/reference/protocol.md.

import {randomBytes, X509Certificate} from 'node:crypto';
import {readFileSync, statSync} from 'node:fs';
import {readFile} from 'node:fs/promises';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {fileURLToPath} from 'node:url';
import grpc from '@grpc/grpc-js';
import {loadSync} from '@grpc/proto-loader';

// proto-loader 0.8 converts field names to camel case: write {nodeId: 7}, because {node_id: 7} is silently ignored.
// 64-bit integers are loaded as decimal strings, because a JavaScript number cannot represent every 64-bit value.
const definition = loadSync(fileURLToPath(new URL('gateway.proto', import.meta.url)), {
  longs: String, enums: String, defaults: true, oneofs: true,
});
const {GatewayService} = grpc.loadPackageDefinition(definition).rollcall.v1;

const {ABORTED, DEADLINE_EXCEEDED, FAILED_PRECONDITION, RESOURCE_EXHAUSTED, UNAUTHENTICATED, UNAVAILABLE} = grpc.status;
const TRANSIENT = [ABORTED, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, UNAVAILABLE];
const DEADLINE_MS = 10_000;
const INITIAL_BACKOFF_MS = 250;
const MAX_BACKOFF_MS = 10_000;

export class GatewayClient {
  #target;
  #directory;
  #service;
  #certificateTime;

  /** @param directory the directory that contains cert.pem, key.pem, ca.pem and token.jwt */
  constructor(target, directory) {
    this.#target = target;
    this.#directory = directory;
    const {subjectAltName} = new X509Certificate(readFileSync(join(directory, 'cert.pem')));
    this.nodeId = Number(/\/node\/(\d+)(?:,|$)/.exec(subjectAltName)?.[1]);
  }

  /**
   * Returns the gRPC client, and recreates it if cert.pem has changed. Only cert.pem is checked for changes, so a tool
   * that renews the credentials must write cert.pem after the other files.
   */
  #stub() {
    const file = (name) => join(this.#directory, name);
    const {mtimeMs} = statSync(file('cert.pem'));
    if (mtimeMs !== this.#certificateTime) {
      const [ca, key, cert] = ['ca.pem', 'key.pem', 'cert.pem'].map((name) => readFileSync(file(name)));
      // Reread the token for each call, because tokens are renewed frequently. Trim the text, because a trailing
      // newline is not allowed in a header value.
      const token = grpc.credentials.createFromMetadataGenerator((_, done) => {
        readFile(file('token.jwt'), 'utf8').then((text) => {
          const metadata = new grpc.Metadata();
          metadata.set('authorization', `Bearer ${text.trim()}`);
          done(null, metadata);
        }, done);
      });
      const credentials = grpc.credentials.combineChannelCredentials(grpc.credentials.createSsl(ca, key, cert), token);
      this.#service?.close(); // Closing the previous client does not cancel its calls in flight.
      this.#service = new GatewayService(this.#target, credentials, {'grpc.keepalive_time_ms': 30_000});
      this.#certificateTime = mtimeMs;
    }
    return this.#service;
  }

  /** Returns whether the gateway has refused the credentials of a gRPC client that a renewal has since replaced. */
  #isFixedByRenewal(error, stub) {
    return error.code === UNAUTHENTICATED && this.#stub() !== stub;
  }

  #callOnce(stub, method, request) {
    return new Promise((resolve, reject) => {
      const options = {deadline: Date.now() + DEADLINE_MS};
      stub[method](request, options, (error, reply) => (error ? reject(error) : resolve(reply)));
    });
  }

  /** Makes a call and retries it after transient failures. Throws if the error is not retryable or `signal` aborts. */
  async call(method, request, signal) {
    for (let attempt = 0; ; attempt++) {
      const stub = this.#stub();
      try {
        return await this.#callOnce(stub, method, request);
      } catch (error) {
        if (!this.#isFixedByRenewal(error, stub)) {
          await backOff(error, attempt, signal);
        }
      }
    }
  }

  /**
   * Keeps the node listed, and deregisters it when `signal` aborts. Returns SESSION_END_REPLACED if another process
   * registers as this node, and SESSION_END_REMOVED if an operator evicts the node.
   *
   * @param node the node's ipAddress, port, capabilities and metadata
   */
  async register(node, signal) {
    for (;;) {
      // The incarnation is a random session ID. Retries of the registration must send the same value.
      const incarnation = String(randomBytes(8).readBigUInt64LE() || 1n);
      try {
        const ended = await this.#runSession(node, incarnation, signal);
        if (ended === 'SESSION_END_REPLACED' || ended === 'SESSION_END_REMOVED') {
          return ended;
        }
      } catch (error) {
        await this.#leave(incarnation);
        throw error;
      }
    }
  }

  /** Registers the node, sends heartbeats until the session ends, and returns the reason why it ended. */
  async #runSession(node, incarnation, signal) {
    const {nodeId} = this;
    const heartbeat = () => this.call('heartbeat', {nodeId, incarnation}, signal);
    let session;
    try {
      // Without leaderIneligible, the node could receive or confirm a cluster's bootstrap grant.
      session = await this.call('registerNode', {...node, nodeId, incarnation, leaderIneligible: true}, signal);
    } catch (error) {
      if (error.code === FAILED_PRECONDITION) {
        // The response to an earlier attempt may have been lost, and that session may have ended since.
        const {ended} = await heartbeat();
        if (ended !== 'SESSION_END_UNKNOWN') {
          return ended;
        }
      }
      throw error;
    }
    for (;;) {
      const reply = await heartbeat();
      if (reply.status !== 'acknowledged') {
        return reply.ended;
      }
      if (reply.registryId === session.registryId && BigInt(reply.epoch) > BigInt(session.epoch)) {
        return 'SESSION_END_RESET';
      }
      await sleep(reply.heartbeatIntervalMs * (0.9 + 0.2 * Math.random()), undefined, {signal});
    }
  }

  async #leave(incarnation) {
    try {
      await this.#callOnce(this.#stub(), 'removeNode', {nodeId: this.nodeId, incarnation});
    } catch (error) {
      console.error(`failed to deregister the node, so it stays listed until its lease expires: ${error.details}`);
    }
  }

  /**
   * Yields the cluster's initial state, and then the new state after each change. The state has two fields: `nodes`
   * maps node IDs to the live nodes, and `leaderId` is the leader's ID, or undefined if there is no leader.
   */
  async *watch(signal) {
    let view = {nodes: new Map(), leaderId: undefined};
    let resumeFrom; // The position at which to resume after an outage, or undefined to start with a snapshot.
    for (let attempt = 0; !signal.aborted; attempt++) {
      const stub = this.#stub();
      const stream = stub.watchNodes(resumeFrom ?? {});
      const cancel = () => stream.cancel();
      signal.addEventListener('abort', cancel);
      try {
        let snapshot = new Map();
        for await (const message of stream) {
          attempt = 0;
          const {revision: afterRevision, registryId, branch} = message;
          if (message.event === 'resync') {
            continue; // The gateway sends a new snapshot next. Keep the current view until the snapshot is complete.
          }
          if (message.event === 'snapshot') {
            message.snapshot.nodes.forEach((node) => putNode(snapshot, node));
            if (!message.snapshot.complete) {
              continue;
            }
            view = {nodes: snapshot, leaderId: message.snapshot.leader.leaderId};
            snapshot = new Map();
          }
          for (const change of message.changes?.changes ?? []) {
            if (BigInt(change.revision) !== BigInt(resumeFrom.afterRevision) + 1n) {
              resumeFrom = undefined;
              throw Object.assign(new Error(), {code: ABORTED, details: `a change before ${change.revision} is missing`});
            }
            resumeFrom.afterRevision = change.revision;
            apply(change, view);
          }
          resumeFrom = {afterRevision, registryId, branch};
          if (message.event !== 'progress') {
            yield view;
          }
        }
      } catch (error) {
        if (!signal.aborted && !this.#isFixedByRenewal(error, stub)) {
          await backOff(error, attempt, signal);
        }
      } finally {
        signal.removeEventListener('abort', cancel);
        stream.cancel();
      }
    }
  }

  close() {
    this.#service?.close();
  }
}

/** Stores a live node, or deletes a failed one. The gateway still lists a node after its lease has expired. */
function putNode(nodes, node) {
  if (node.status === 'failed') {
    nodes.delete(node.nodeId);
  } else {
    nodes.set(node.nodeId, node);
  }
}

function apply(change, view) {
  if (change.change === 'node') {
    putNode(view.nodes, change.node);
  } else if (change.change === 'removedNodeId') {
    view.nodes.delete(change.removedNodeId);
  } else if (change.change === 'leader') {
    view.leaderId = change.leader.leaderId;
  }
}

/**
 * Waits before a failed call is retried. If the error's metadata contains a retry delay from the gateway, waits at
 * least that long. If the error is not retryable, rethrows it immediately.
 */
async function backOff(error, attempt, signal) {
  if (!TRANSIENT.includes(error.code)) {
    throw error;
  }
  console.error(`gateway unavailable, retrying: ${error.details}`); // TLS errors are also reported as UNAVAILABLE.
  const pushback = Number(error.metadata?.get('grpc-retry-pushback-ms')[0] ?? 0);
  const wait = Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** attempt) * (0.5 + Math.random() / 2);
  await sleep(Math.max(pushback, wait), undefined, {signal});
}
