/**
 * Checks the cluster behind a connection: its brokers and their advertised addresses, its topics, its clocks, and
 * configurations that put data at risk.
 */
import { isIP } from 'node:net';
import { listed } from '@skarab/base';
import { formatProperties, sharedHosts, sharesHost } from '@skarab/config';
import type { Address, ClientConnection, ClientTls } from '@skarab/connections';
import {
  describeConfigsApi,
  ErrorCode,
  errorName,
  type MetadataResponse,
  metadataApi,
  newDescribeConfigsRequest,
  newMetadataRequest,
} from '@skarab/protocol';
import { checkCertificate } from './certificate-check.ts';
import { checkClockAndQuorum } from './clock-check.ts';
import { checkDisks } from './disk-check.ts';
import { type Finding, failed, ok, warning } from './finding.ts';
import { checkPort } from './port-checks.ts';

const BROKER_RESOURCE = 4;
/** How many names a finding lists. */
const MAX_NAMES = 5;

export async function checkCluster(
  connection: ClientConnection,
  bootstrap: Address,
  tls: ClientTls | undefined,
  timeoutMs: number,
  connect: (address: Address) => Promise<ClientConnection | Finding>,
): Promise<Finding[]> {
  const metadata = await connection.send(
    metadataApi,
    newMetadataRequest({ topics: null, allowAutoTopicCreation: false }),
  );

  const { clusterId, brokers } = metadata;
  const cluster = ok('Cluster', `${clusterId ?? 'without an ID'}, with ${counted(brokers.length, 'broker')}`);
  const addresses = await Promise.all(
    brokers.map(
      async (broker) => findSharedAddress(broker, brokers) ?? checkAdvertised(broker, bootstrap, tls, timeoutMs),
    ),
  );
  const reachable = brokers.filter((_, index) => addresses[index]!.status === 'ok');
  const disks = await Promise.all(
    reachable.map(async ({ nodeId, host, port }) => {
      const own = await connect({ host, port });
      return 'status' in own ? [] : checkDisks(nodeId, own);
    }),
  );
  const configs = await checkConfigs(connection, metadata);
  // Check the quorum last, because a request that times out closes the connection.
  const clock = await checkClockAndQuorum(connection);
  return [cluster, ...addresses, ...disks.flat(), ...clock, ...topicFindings(metadata), ...configs];
}

type Broker = MetadataResponse['brokers'][number];

function findSharedAddress({ nodeId, host, port }: Broker, brokers: readonly Broker[]): Finding | undefined {
  const other = brokers.find((broker) => broker.nodeId !== nodeId && broker.host === host && broker.port === port);
  const advice = 'Clients reach only one of them: give each broker its own advertised.listeners.';
  return other && failed(`Broker ${nodeId}`, `advertises ${host}:${port}, and so does broker ${other.nodeId}`, advice);
}

/**
 * Checks that an advertised address is reachable and has a valid certificate. Reaching the bootstrap server is not
 * enough, because clients then connect to the advertised addresses.
 */
async function checkAdvertised(
  { nodeId, host, port }: Broker,
  bootstrap: Address,
  tls: ClientTls | undefined,
  timeoutMs: number,
): Promise<Finding> {
  const subject = `Broker ${nodeId}`;
  const { findings, isReachable } = await checkPort({ host, port }, timeoutMs);
  const certificate = isReachable && tls !== undefined ? await checkCertificate({ host, port }, tls, timeoutMs) : [];
  const failure = certificate.find(({ status }) => status === 'failed');
  if (failure !== undefined)
    return { ...failure, subject, text: `advertises ${host}:${port}, where TLS fails: ${failure.text}` };
  if (isReachable) return ok(subject, `advertises ${host}:${port}, which can be reached`);

  const cause = findings.at(-1)!.text;
  const advice =
    isLoopback(host) && !isLoopback(bootstrap.host)
      ? `Clients are told to connect to their own machine: set advertised.listeners of this broker to a name that clients can reach, such as ${bootstrap.host}.`
      : 'Clients use this address after the first connection: set advertised.listeners of this broker to one that they can reach.';
  return failed(subject, `advertises ${host}:${port}, but ${cause}`, advice);
}

const isLoopback = (host: string): boolean =>
  host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));

export function topicFindings({ topics, brokers }: Pick<MetadataResponse, 'topics' | 'brokers'>): Finding[] {
  const partitions = topics.flatMap((topic) =>
    topic.partitions.map((partition) => ({ ...partition, topic: topic.name })),
  );
  const nameOf = (partition: { topic: string | null; partitionIndex: number }): string =>
    `${partition.topic}-${partition.partitionIndex}`;
  const offline = partitions.filter(({ leaderId }) => leaderId < 0).map(nameOf);
  const lagging = partitions
    .filter(({ leaderId, isrNodes, replicaNodes }) => leaderId >= 0 && isrNodes.length < replicaNodes.length)
    .map(nameOf);

  const single = topics
    .filter((topic) => brokers.length > 1 && topic.partitions.some(({ replicaNodes }) => replicaNodes.length === 1))
    .map(({ name }) => name ?? '');
  const hosts = sharedHosts(brokers.map(({ nodeId, rack, host }) => ({ id: nodeId, rack, host })));
  const onOneHost = partitions.filter(({ replicaNodes }) => sharesHost(replicaNodes, hosts)).map(nameOf);
  const findings: Finding[] = [];
  if (offline.length > 0) {
    const advice =
      'They can be neither written nor read: start the brokers that have their replicas, or run skarab repair.';
    findings.push(failed('Topics', `no leader: ${listed(offline, ', ', MAX_NAMES)}`, advice));
  }

  if (lagging.length > 0) {
    const advice =
      'Another failure could make them unavailable: look for brokers that are down, slow or full, or run skarab repair.';
    findings.push(warning('Topics', `under-replicated: ${listed(lagging, ', ', MAX_NAMES)}`, advice));
  }

  if (single.length > 0) {
    const advice = 'Records are lost with the disk of one broker: add replicas with kafka-reassign-partitions.sh.';
    findings.push(warning('Topics', `a single replica: ${listed(single, ', ', MAX_NAMES)}`, advice));
  }

  if (onOneHost.length > 0) {
    const advice =
      'They fail together with that host: move a replica to another one with kafka-reassign-partitions.sh.';
    findings.push(warning('Topics', `several replicas on one host: ${listed(onOneHost, ', ', MAX_NAMES)}`, advice));
  }

  if (findings.length > 0) return findings;
  return [
    ok(
      'Topics',
      `${counted(topics.length, 'topic')} with ${counted(partitions.length, 'partition')}, all replicas in sync`,
    ),
  ];
}

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

interface Risk {
  readonly name: string;
  readonly isRisky: (value: string, brokers: number) => boolean;
  readonly advice: string;
}

const RISKS: readonly Risk[] = [
  {
    name: 'unclean.leader.election.enable',
    isRisky: (value) => value === 'true',
    advice: 'After a failure, a replica that lacks acknowledged records can become the leader.',
  },
  {
    name: 'min.insync.replicas',
    isRisky: (value, brokers) => brokers > 2 && Number(value) < 2,
    advice:
      'With acks=all, a record can be acknowledged by a single broker: set it to 2 for topics with three replicas.',
  },
  {
    name: 'default.replication.factor',
    isRisky: (value, brokers) => brokers > 1 && value === '1',
    advice: 'New topics have a single replica unless they ask for more.',
  },
  {
    name: 'log.dirs',
    isRisky: (value) => value.split(',').some((path) => path.trim().startsWith('/tmp')),
    advice: 'Many systems delete the files in /tmp when they start.',
  },
];

async function checkConfigs(connection: ClientConnection, { brokers }: MetadataResponse): Promise<Finding[]> {
  if (brokers.length === 0) return [];

  // Request the configurations of all brokers. A broker describes only itself, and it is unknown which broker this
  // connection leads to.
  const resources = brokers.map(({ nodeId }) => ({
    resourceType: BROKER_RESOURCE,
    resourceName: String(nodeId),
    configurationKeys: RISKS.map(({ name }) => name),
  }));

  const { results } = await connection.send(describeConfigsApi, newDescribeConfigsRequest({ resources }));
  const own = results.find(({ errorCode }) => errorCode === ErrorCode.NONE) ?? results[0];
  const { errorCode = ErrorCode.NONE, configs = [] } = own ?? {};
  if (errorCode !== ErrorCode.NONE) {
    const advice = 'This user needs DESCRIBE_CONFIGS on the cluster.';
    return [warning('Settings', `cannot be read (${errorName(errorCode)})`, advice)];
  }

  const values = new Map(configs.map(({ name, value }) => [name, value ?? '']));
  const risky = RISKS.filter(({ name, isRisky }) => isRisky(values.get(name) ?? '', brokers.length));
  if (risky.length === 0) return [ok('Settings', 'none of those that are known to lose records')];

  return risky.map(({ name, advice }) =>
    warning('Settings', formatProperties(new Map([[name, values.get(name) ?? '']])).trim(), advice),
  );
}
