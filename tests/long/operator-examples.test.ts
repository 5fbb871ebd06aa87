/**
 * Applies Strimzi's published examples unchanged. They are not in this repository: name `packaging/examples` of a clone
 * of strimzi-kafka-operator in STRIMZI_EXAMPLES. docs/operator/examples.md has the results.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Kubernetes } from '../harness/kubernetes/kubernetes.ts';
import { OperatedCluster } from '../harness/kubernetes/operated-cluster.ts';

const EXAMPLES = process.env['STRIMZI_EXAMPLES'];
const REPORTER = 'metrics/strimzi-metrics-reporter';
const KEYCLOAK = 'security/keycloak-authorization/kafka-ephemeral-oauth-single-keycloak-authz';

/** Files that stay while those of `each` are applied and deleted one after the other. */
interface Group {
  readonly base: readonly string[];
  readonly each?: readonly (string | Group)[];
}

const secured = (directory: string): Group => ({
  base: [`${directory}/kafka`],
  each: ['topic', 'user', 'connect', 'bridge'].map((name) => `${directory}/${name}`),
});

const GROUPS: readonly (string | Group)[] = [
  {
    base: ['kafka/kafka-jbod', 'topic/kafka-topic'],
    each: [
      'user/kafka-user',
      'connect/kafka-connect',
      { base: ['connect/kafka-connect-build'], each: ['connect/source-connector'] },
      ...['metrics', REPORTER].flatMap((directory) => [
        `${directory}/kafka-connect-metrics`,
        `${directory}/kafka-bridge-metrics`,
      ]),
      'bridge/kafka-bridge',
      'bridge/kafka-bridge-tls',
      ...['full', 'with-goals', 'remove-disks'].map((name) => `cruise-control/kafka-rebalance-${name}`),
    ],
  },
  {
    base: ['mirror-maker/kafka-source', 'mirror-maker/kafka-target'],
    each: [
      ...['', '-tls', '-sync-groups', '-custom-replication-policy'].map(
        (end) => `mirror-maker/kafka-mirror-maker-2${end}`,
      ),
      ...['metrics', REPORTER].map((directory) => `${directory}/kafka-mirror-maker-2-metrics`),
    ],
  },
  ...['security/tls-auth', 'security/scram-sha-512-auth'].flatMap((directory) => [
    secured(directory),
    `${directory}/mirror-maker-2`,
  ]),
  KEYCLOAK,
  `${KEYCLOAK}-metrics`,
  {
    base: ['kafka/kafka-with-dual-role-nodes'],
    each: ['add', 'remove'].map((mode) => `cruise-control/kafka-rebalance-${mode}-brokers`),
  },
  ...['single-node', 'ephemeral', 'persistent'].map((name) => `kafka/kafka-${name}`),
  ...['metrics/kafka-metrics', `${REPORTER}/kafka-metrics`, 'metrics/kafka-cruise-control-metrics'],
  ...['', '-with-goals', '-auto-rebalancing'].map((end) => `cruise-control/kafka-cruise-control${end}`),
];

/** Returns what the first condition of a resource must match. Pools and templates have none. */
function expectedOf(file: string, kind: string): RegExp {
  if (kind === 'KafkaBridge') return /^NotReady.*KafkaGateway/;
  if (
    kind === 'KafkaNodePool' ||
    kind === 'ConfigMap' ||
    (kind === 'KafkaRebalance' && file.endsWith('auto-rebalancing'))
  )
    return /^/;
  if (file.startsWith(KEYCLOAK)) return /^NotReady .*needs oauth.check.audience/;
  if (file === 'user/kafka-user') return /^NotReady.*checks no ACLs/;
  if (kind === 'KafkaRebalance') return /^ProposalReady/;
  return /^Ready/;
}

const pathOf = (file: string): string => `--filename=${join(EXAMPLES!, `${file}.yaml`)}`;

/** Resolves with the conditions of the file's resources. */
async function applied(kubernetes: Kubernetes, file: string): Promise<string> {
  // These examples need an annotation, and the brokers 3 and 4.
  if (file === 'connect/source-connector')
    await kubernetes.kubectl('annotate', 'kafkaconnects', '--all', 'strimzi.io/use-connector-resources=true');
  if (file.endsWith('add-brokers')) await kubernetes.kubectl('scale', 'kafkanodepools', '--all', '--replicas=5');
  const { stderr } = await kubernetes.attempt(['kubectl', 'apply', pathOf(file)]);
  // Strimzi's own definition requires the field too.
  if (file.endsWith('kafka-connect-metrics') && stderr.includes('spec.groupId: Required value')) return stderr;
  assert.doesNotMatch(stderr, /error|invalid/i);

  let lines: string[] = [];
  await kubernetes.untilNo(async () => {
    const found = JSON.parse(await kubernetes.kubectl('get', pathOf(file), '--output=json'));
    lines = [];
    for (const { kind, status } of found.items ?? [found]) {
      const [{ type = '', reason = '', message = '' } = {}, ...warnings] = status?.conditions ?? [];
      const text = `${type} ${reason} ${message}`;
      if (!expectedOf(file, kind).test(text)) return `${kind}: ${text}`;
      if (type !== '')
        lines.push([`${kind} ${text.trim()}`, ...warnings.map((one: { message: string }) => one.message)].join('. '));
    }
    return undefined;
  });
  return lines.join('; ');
}

test("Strimzi's examples", {
  timeout: 7_000_000,
  skip: EXAMPLES === undefined && 'STRIMZI_EXAMPLES is not set',
}, async (t) => {
  const cluster = await OperatedCluster.start(t);
  if (cluster === undefined) return;
  const { kubernetes } = cluster;

  const visit = async (group: string | Group): Promise<void> => {
    const { base, each = [] } = typeof group === 'string' ? { base: [group] } : group;
    for (const file of base) await t.test(file, async (t) => t.diagnostic(await applied(kubernetes, file)));
    for (const inner of each) await visit(inner);
    await kubernetes.kubectl('delete', '--ignore-not-found', ...base.map(pathOf));
  };

  for (const group of GROUPS) {
    await visit(group);
    // The next cluster has the same name, and would adopt the volumes.
    await kubernetes.kubectl(
      'delete',
      'pods,pvc,secrets,configmaps,services',
      '--selector=strimzi.io/cluster',
      '--grace-period=1',
    );
  }
});
