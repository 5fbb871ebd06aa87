/** Compares a resource other than a Kafka or a node pool with its live version, for `skarab operator plan`. */
import { isDeepStrictEqual } from 'node:util';
import { SERVED_KINDS } from '../chart.ts';
import { toConfigStrings } from '../core/config-values.ts';
import type { Kind, Resource } from '../core/objects.ts';
import { configChange } from '../core/topic/decide.ts';
import { TOPIC, type TopicResource, topicNameOf } from '../core/topic/resource.ts';
import type { KubernetesApi } from '../host/kubernetes-api.ts';

/** Returns one sentence for each change. The resource must be valid. */
export async function planResource(resource: Resource, api: KubernetesApi): Promise<string[]> {
  const kind = SERVED_KINDS.find((served) => served.kind.kind === resource.kind)!.kind as Kind<Resource>;
  const { namespace, name } = resource.metadata;
  const live = (await api.serves(kind)) ? await api.get(kind, namespace, name) : undefined;
  if (live === undefined) return ['Create it.'];
  if (resource.kind === TOPIC.kind) return planTopic(live as TopicResource, resource as TopicResource);

  const [was, now] = [live, resource].map(({ spec }) => (spec ?? {}) as Readonly<Record<string, unknown>>);
  return Object.keys({ ...was, ...now })
    .filter((field) => !isDeepStrictEqual(was![field], now![field]))
    .map((field) => `Change spec.${field}.`);
}

function planTopic(live: TopicResource, wanted: TopicResource): string[] {
  const name = live.status?.topicName;
  if (name !== undefined && name !== topicNameOf(wanted))
    return [`Rejected: Kafka cannot rename a topic. Set spec.topicName to ${name} again.`];
  const was = live.spec ?? {};
  const now = wanted.spec ?? {};
  // If the live spec is itself rejected, it does not show what the topic has.
  const isApplied = live.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
  if (isApplied && now.partitions! < was.partitions!)
    return [`Rejected: Kafka cannot remove partitions. Set spec.partitions to ${was.partitions} or more.`];

  const before = toConfigStrings(was.config);
  const configs = configChange(toConfigStrings(now.config), before);
  const risk = (config: string): string => (/retention|cleanup/.test(config) ? ' This can delete records.' : '');
  return [
    ...(['partitions', 'replicas'] as const)
      .filter((field) => now[field] !== undefined && now[field] !== was[field])
      .map((field) => `Change the ${field} from ${was[field] ?? 'the default'} to ${now[field]}.`),
    ...Object.entries(configs?.set ?? {}).map(
      ([config, value]) => `Change ${config} from ${before[config] ?? 'the default'} to ${value}.${risk(config)}`,
    ),
    ...(configs?.delete ?? []).map((config) => `Reset ${config} to the default.${risk(config)}`),
  ];
}
