/**
 * The documentation of each configuration, for DescribeConfigs and docs/configuration.md.
 *
 * A separate package export (`@skarab/config/documentation`), so that a node loads it only when it is requested.
 */
import { configDefOf } from '../config-resource.ts';
import { ConfigResourceType } from '../config-resource-type.ts';
import { brokerDocumentation } from './broker-documentation.ts';
import { clientMetricsDocumentation } from './client-metrics-documentation.ts';
import { groupDocumentation } from './group-documentation.ts';
import { topicDocumentation } from './topic-documentation.ts';

export { brokerDocumentation, clientMetricsDocumentation, groupDocumentation, topicDocumentation };

const texts: ReadonlyMap<number, ReadonlyMap<string, string>> = new Map(
  [
    [ConfigResourceType.TOPIC, topicDocumentation] as const,
    [ConfigResourceType.BROKER, brokerDocumentation] as const,
    [ConfigResourceType.CLIENT_METRICS, clientMetricsDocumentation] as const,
    [ConfigResourceType.GROUP, groupDocumentation] as const,
  ].map(([type, sentences]) => [type, ofDefined(type, sentences)]),
);

/**
 * Returns the documentation of a resource type's configurations, keyed by configuration name. Returns undefined for
 * loggers.
 */
export function documentationOf(resourceType: number): ReadonlyMap<string, string> | undefined {
  return texts.get(resourceType);
}

/**
 * Keeps the documentation of only those configurations that the resource type defines. This drops the configurations
 * that can only be set dynamically. JVM Kafka's DescribeConfigs has no documentation for them either.
 */
function ofDefined(type: number, sentences: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(Object.entries(sentences).filter(([name]) => configDefOf(type)?.has(name)));
}
