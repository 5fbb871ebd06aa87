/** Connects to clusters with mTLS, on their internal replication and control plane listeners. */
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { assert, type Clock, getOrInsert, type Logger, type Random, withDeadline } from '@skarab/base';
import { type Admin, Kafka } from '@skarab/client';
import { tlsDialer } from '@skarab/connections';
import { Rebalancer } from '@skarab/rebalancer/engine';
import { type CertificateAuthority, issuersOf } from '../../core/cluster/certificate-authority.ts';
import type { ClusterState } from '../../core/cluster/cluster-state.ts';
import type { KafkaAction } from '../../core/cluster/decide/step.ts';
import {
  type CaName,
  CONTROLLER_PORT,
  Names,
  OPERATOR_NAME,
  ORGANIZATION,
  REPLICATION_PORT,
} from '../../core/cluster/names.ts';
import type { LiveState } from '../../core/cluster/observed.ts';
import { awaitsPlacement, isReady, isRunning, rolesOf } from '../../core/cluster/pods.ts';
import { KAFKA, type Role } from '../../core/cluster/resources.ts';
import { type ClusterSpec, DAY_MS } from '../../core/cluster/spec/cluster-spec.ts';
import { parseRebalancerSettings } from '../../core/cluster/spec/rebalancing.ts';
import { POD, type Pod } from '../../core/kinds.ts';
import { isSame, labelOf } from '../../core/objects.ts';
import type { CachedClient } from '../cached-client.ts';
import type { ClusterConnection, ClusterConnections, NodeClient } from '../cluster-connection.ts';
import type { Pki } from '../pki.ts';
import { readCaState, readClusterState } from '../stored-state.ts';
import { performAction } from './perform-action.ts';
import { READ_TIMEOUT_MS, readKafka, readQuorum } from './read-kafka.ts';

export interface ConnectionContext {
  readonly objects: CachedClient;
  readonly pki: Pki;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const MIN_ISR_CACHE_MS = 120_000;

export class TlsConnections implements ClusterConnections {
  readonly #context: ConnectionContext;
  readonly #open = new Map<string, TlsConnection>();

  constructor(context: ConnectionContext) {
    this.#context = context;
  }

  async to(namespace: string, name: string): Promise<ClusterConnection | undefined> {
    const { objects } = this.#context;
    const names = new Names(namespace, name);
    const clusterState = objects.get(KAFKA, namespace, name) && readClusterState(objects, names);
    if (clusterState === undefined || clusterState.isNew || readCaState(objects, names, 'clients') === undefined)
      return undefined;
    const connection = this.nodes(namespace, name);
    return (await connection.ensureCertificate()) ? connection : undefined;
  }

  nodes(namespace: string, name: string): TlsConnection {
    return getOrInsert(
      this.#open,
      `${namespace}/${name}`,
      () => new TlsConnection(new Names(namespace, name), this.#context),
    );
  }

  forget(namespace: string, name: string): void {
    void this.#open.get(`${namespace}/${name}`)?.close();
    this.#open.delete(`${namespace}/${name}`);
  }

  async close(): Promise<void> {
    await Promise.all(this.#open.values().map((connection) => connection.close()));
  }
}

class TlsConnection implements ClusterConnection, NodeClient {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly #controllers: Admin;
  readonly #names: Names;
  readonly #context: ConnectionContext;
  #certificate: { readonly bundle: string; readonly untilMs: number; readonly ready: Promise<void> } | undefined;
  #tls: SecureContext | undefined;
  #rebalancer: Rebalancer | undefined;
  #bootstraps = 0;
  #minIsr = { byTopic: new Map<string, number>(), untilMs: 0 };

  constructor(names: Names, context: ConnectionContext) {
    this.#names = names;
    this.#context = context;
    const { clock, random } = context;
    const dialer = tlsDialer(
      () => ({ context: this.#tls!, isHostVerified: true }),
      (host, port) => this.#addressOf(host, port),
    );
    const host = names.serviceHost(names.brokers);

    // Use short connection timeouts, so that an unreachable node does not delay a reconciliation for long.
    const timeouts = { connectionSetupTimeoutMs: 2000, connectionSetupTimeoutMaxMs: 4000 };
    this.kafka = new Kafka({
      bootstrapServers: `${host}:${REPLICATION_PORT}`,
      clientId: 'skarab-operator',
      dialer,
      clock,
      random,
      ...timeouts,
    });
    this.admin = this.kafka.admin();
    this.#controllers = this.kafka.admin({ bootstrapControllers: `${host}:${CONTROLLER_PORT}` });
  }

  ca(which: CaName): CertificateAuthority {
    const ca = readCaState(this.#context.objects, this.#names, which);
    assert(ca !== undefined, `the ${which} CA has been deleted`);
    return ca;
  }

  /**
   * Returns the cluster's rebalancer, and replaces it if its settings have changed. An unfinished execution stays open,
   * so that the new instance can resume it.
   */
  async rebalancer(): Promise<Rebalancer> {
    const { objects, clock, random, logger } = this.#context;
    const settings = parseRebalancerSettings(objects.get(KAFKA, this.#names.namespace, this.#names.cluster));
    const previous = this.#rebalancer;
    if (previous !== undefined && isSame(previous.settings, settings)) return previous;
    const rebalancer = new Rebalancer({ kafka: this.kafka, settings, clock, random, logger });
    this.#rebalancer = rebalancer;
    await previous?.close();
    return rebalancer;
  }

  /**
   * Issues the operator a client certificate from the current cluster CA, and renews it daily. It is only kept in
   * memory. Resolves with false if the CA does not exist yet.
   */
  async ensureCertificate(): Promise<boolean> {
    const { objects, pki, clock } = this.#context;
    const ca = readCaState(objects, this.#names, 'cluster');
    if (ca === undefined) return false;
    const bundle = issuersOf(ca);
    if (this.#certificate?.bundle !== bundle || clock.nowMs() > this.#certificate.untilMs) {
      const issued = pki.issue(ca.current, {
        commonName: OPERATOR_NAME,
        organization: ORGANIZATION,
        validityMs: 7 * DAY_MS,
      });
      const ready = issued.then(({ key, chain }) => {
        if (this.#certificate?.ready === ready)
          this.#tls = createSecureContext({ ca: bundle, key, cert: chain, allowPartialTrustChain: true });
      });
      this.#certificate = { bundle, untilMs: clock.nowMs() + DAY_MS, ready };
    }
    await this.#certificate.ready;
    return this.#tls !== undefined;
  }

  async observe(spec: ClusterSpec, clusterState: ClusterState): Promise<LiveState> {
    const pods = this.#pods();
    let problem: string | undefined;

    const ask = <State>(role: Role, read: () => Promise<State>): Promise<State | undefined> | undefined => {
      if (pods.some((pod) => rolesOf(pod).includes(role)))
        return read().catch((error: Error) => {
          problem ??= describeProblem(role, error);
          return undefined;
        });
      problem ??= `no ${role} runs`;
      return undefined;
    };
    if (pods.length === 0 || !(await this.ensureCertificate().catch(() => false)))
      return { problem: 'no node runs', serials: new Map() };

    const ids = new Set(pods.map(idOf));
    const [quorum, kafka, serials] = await Promise.all([
      ask('controller', () => readQuorum(this.#controllers)),
      ask('broker', () => readKafka(this, spec, clusterState, ids, this.#minIsrCache())),
      Promise.all(pods.map(async (pod) => [idOf(pod), await this.#serialOf(pod)] as const)),
    ]);
    return { quorum, kafka, problem, serials: new Map(serials) };
  }

  perform(action: KafkaAction): Promise<void> {
    return performAction(action, this, this.#controllers);
  }

  /** Closes the Admin clients and the rebalancer. It never rejects. */
  async close(): Promise<void> {
    await Promise.allSettled([this.admin.close(), this.#controllers.close(), this.#rebalancer?.close()]);
  }

  #minIsrCache(): Map<string, number> {
    const nowMs = this.#context.clock.monotonicMs();
    if (nowMs >= this.#minIsr.untilMs) this.#minIsr = { byTopic: new Map(), untilMs: nowMs + MIN_ISR_CACHE_MS };
    return this.#minIsr.byTopic;
  }

  /** Returns the cluster's pods in which Kafka has been started and that have an IP address. */
  #pods(): Pod[] {
    const all = this.#context.objects.list(POD, this.#names.namespace);
    return all.filter(
      (pod) =>
        labelOf(pod, 'strimzi.io/name') === this.#names.component &&
        isRunning(pod) &&
        !awaitsPlacement(pod) &&
        pod.status?.podIP,
    );
  }

  /**
   * Resolves a node's host name to its pod IP from the cache. DNS would return the old address for half a minute after
   * a restart.
   */
  #addressOf(host: string, port: number): string {
    const [label] = host.split('.');
    const pods = this.#pods().filter((pod) =>
      rolesOf(pod).includes(port === CONTROLLER_PORT ? 'controller' : 'broker'),
    );
    if (label !== this.#names.brokers)
      return pods.find(({ metadata }) => metadata.name === label)?.status?.podIP ?? UNREACHABLE_ADDRESS;
    const choices = pods.some(isReady) ? pods.filter(isReady) : pods;
    return choices[this.#bootstraps++ % choices.length]?.status?.podIP ?? UNREACHABLE_ADDRESS;
  }

  /**
   * Returns the serial number of the certificate that a node presents, or '' if it does not respond. The certificate is
   * not verified, so that an expired one can still be seen and replaced.
   */
  async #serialOf(pod: Pod): Promise<string> {
    const port = rolesOf(pod).includes('controller') ? CONTROLLER_PORT : REPLICATION_PORT;
    const socket = connect({ host: pod.status!.podIP, port, secureContext: this.#tls, rejectUnauthorized: false });
    const serial = new Promise<string>((resolve) => {
      socket
        .on('secureConnect', () => resolve(socket.getPeerCertificate().serialNumber ?? ''))
        .on('error', () => resolve(''));
    });
    const found = await withDeadline(this.#context.clock, READ_TIMEOUT_MS, serial, () => '');
    socket.destroySoon();
    return found;
  }
}

/**
 * The address used for a node without a running pod. Nothing in the operator's pod listens on the Kafka ports, so the
 * connection fails at once. The node's name is not looked up, because DNS would cache it as missing.
 */
const UNREACHABLE_ADDRESS = '127.0.0.1';

function describeProblem(role: Role, { message }: Error): string {
  // The client knows no controller to send its request to while the quorum has no leader.
  if (role === 'controller' && /node -1 /.test(message)) return 'the quorum has no leader';
  const [, name] = /([\w-]+)\.[\w.-]+:\d+: connect ECONNREFUSED 127\.0\.0\.1:/.exec(message) ?? [];
  return name === undefined ? message : `no pod runs for ${name}`;
}

const idOf = ({ metadata }: Pod): number => Number(metadata.name.split('-').at(-1));
