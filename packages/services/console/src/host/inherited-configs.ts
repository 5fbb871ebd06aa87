/** Finds the values that a topic gets if its own configurations are removed. */
import type { ConfigEntry } from '@skarab/client';
import type { ClusterView } from './cluster-view.ts';
import { unlessKafkaError } from './console-error.ts';

const OWN = 'DYNAMIC_TOPIC_CONFIG';
const BROKER_MS = 2000;
/** A broker can have these in other units. Kafka then leaves them out of the synonyms of the topic's configuration. */
const BROKER_PREFIXES: Readonly<Record<string, string>> = {
  'retention.ms': 'log.retention',
  'segment.ms': 'log.roll',
  'segment.jitter.ms': 'log.roll.jitter',
};
const UNITS = [
  ['minutes', 60_000],
  ['hours', 3_600_000],
] as const;

function readBrokerConfigs(view: ClusterView): Promise<readonly ConfigEntry[] | undefined> {
  const describe = async () => {
    const { nodes, authorizedOperations } = await view.description();
    const broker = nodes.find(({ isFenced }) => !isFenced);
    if (broker === undefined || !authorizedOperations?.includes('DESCRIBE_CONFIGS')) return undefined;
    const configs = Object.values(BROKER_PREFIXES).flatMap((prefix) => UNITS.map(([unit]) => `${prefix}.${unit}`));
    const query = { type: 'BROKER', name: String(broker.nodeId), configs } as const;
    return (await view.admin.describeConfigs(query, { timeoutMs: BROKER_MS })).configs;
  };
  return view.cached('broker configs', () => unlessKafkaError(describe()));
}

/** `entries` must have their synonyms. The result lacks the values that Kafka does not report to the user. */
export async function readInherited(view: ClusterView, entries: readonly ConfigEntry[]): Promise<Map<string, string>> {
  const values = new Map<string, string>();
  for (const { name, synonyms } of entries.filter(({ source }) => source === OWN)) {
    const reported = synonyms?.find(({ source }) => source !== OWN)?.value;
    const prefix = BROKER_PREFIXES[name];
    if (reported != null) values.set(name, reported);
    else if (prefix !== undefined) {
      const broker = await readBrokerConfigs(view);
      const [ms] = UNITS.flatMap(([unit, unitMs]) => {
        const value = broker?.find((one) => one.name === `${prefix}.${unit}`)?.value;
        return value == null ? [] : Math.max(-1, unitMs * Number(value));
      });
      if (ms !== undefined) values.set(name, String(ms));
    }
  }
  return values;
}
