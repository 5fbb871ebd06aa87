/** The benchmark's settings, and the custom resources that it creates for the operator under test. */
import { KAFKA, POOL } from '../../core/cluster/resources.ts';
import type { Kind, Manifest } from '../../core/objects.ts';
import { CLUSTER_LABEL, SERVED_LABEL } from '../../core/ownership.ts';
import { TOPIC } from '../../core/topic/resource.ts';

const DEFAULTS = {
  operator: 'skarab',
  nodes: '3',
  cpu: '1',
  memory: '2Gi',
  storage: '20Gi',
  seconds: '10',
  megabytes: '4096',
  topics: '1000',
};
const COUNT = /^[1-9]\d{0,6}$/;
const QUANTITY = /^\d+(\.\d+)?[a-zA-Z]{0,2}$/;
const FORMS: Record<keyof Settings, RegExp> = {
  operator: /^(skarab|strimzi)$/,
  nodes: /^[3-9]$/,
  cpu: QUANTITY,
  memory: QUANTITY,
  storage: QUANTITY,
  seconds: COUNT,
  megabytes: COUNT,
  topics: COUNT,
};

export type Settings = typeof DEFAULTS;

/** Reads operands such as `topics=100`. */
export function parseSettings(operands: readonly string[]): Settings {
  const given = operands.map((operand) => {
    const [name = '', value = ''] = operand.split('=');
    if (Object.hasOwn(FORMS, name) && FORMS[name as keyof Settings].test(value)) return [name, value];
    throw new Error(
      `invalid setting ${operand}; the defaults are ${settingsText(DEFAULTS)}, and there are 3 to 9 nodes`,
    );
  });
  return { ...DEFAULTS, ...Object.fromEntries(given) };
}

export const settingsText = (settings: Settings): string =>
  Object.entries(settings)
    .map((pair) => pair.join('='))
    .join(' ');

export function buildResources(
  namespace: string,
  cluster: string,
  { operator, nodes, cpu, memory, storage }: Settings,
) {
  const labels = { [CLUSTER_LABEL]: cluster, [SERVED_LABEL]: String(operator === 'skarab') };
  const resource = ({ apiVersion, kind }: Kind, name: string, spec: object): Manifest => ({
    apiVersion,
    kind,
    metadata: { namespace, name, labels },
    spec,
  });
  const listeners = [{ name: 'plain', port: 9092, type: 'internal', tls: false }];
  const config = { 'default.replication.factor': 3, 'min.insync.replicas': 2, 'auto.create.topics.enable': false };

  return {
    kafka: resource(KAFKA, cluster, { kafka: { listeners, config }, entityOperator: { topicOperator: {} } }),
    pool: resource(POOL, `${cluster}-nodes`, {
      replicas: Number(nodes),
      roles: ['controller', 'broker'],
      storage: { type: 'persistent-claim', size: storage, deleteClaim: true },
      resources: { requests: { cpu, memory }, limits: { memory } },
    }),
    topic: (index: number) =>
      resource(TOPIC, `${cluster}-${index}`, { partitions: 1, replicas: 3, config: { 'retention.ms': 3_600_000 } }),
  };
}
