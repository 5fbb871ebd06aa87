/**
 * Applies a topology to the existing topics: counts the tasks of each subtopology, and finds the topics that are
 * missing or wrong.
 *
 * Source: org.apache.kafka.coordinator.group.streams.topics.InternalTopicManager, ConfiguredTopology.
 */

import { inHashOrder, JavaHashMap, javaHashCode } from '@skarab/base/java';
import { type CreatableTopic, ErrorCode, newCreatableTopic } from '../generated/index.ts';
import { decidePartitionCounts, InvalidTopologyError, WrongTopicsError } from './partition-counts.ts';
import { StreamsStatus, type TopologyStatus } from './status.ts';
import { requiredTopics, type Subtopology, sourcesOf, type TopicInfo, type Topology } from './topology.ts';

/** A subtopology with its number of tasks, and the partition counts of its internal topics. */
export interface ConfiguredSubtopology {
  readonly subtopology: Subtopology;
  readonly taskCount: number;
  /** The repartition source topics, with their computed partition counts. */
  readonly repartitionSourceTopics: readonly TopicInfo[];
  readonly stateChangelogTopics: readonly TopicInfo[];
}

/** A topology as applied to one version of the cluster's topics. */
export interface ConfiguredTopology {
  readonly epoch: number;
  /**
   * The subtopologies, sorted by ID. Null if a source topic is missing, or if a topic has the wrong number of
   * partitions.
   */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology> | null;
  readonly topicsToCreate: readonly CreatableTopic[];
  /** Why the topology cannot run, or null if it can. */
  readonly problem: TopologyStatus | null;
}

/** Returns the partition count of a topic, or undefined if the topic does not exist. */
type ExistingTopics = (topic: string) => number | undefined;

/**
 * Applies a topology to the existing topics. Returns an error if the topology itself is invalid, no matter which topics
 * exist.
 */
export function configureTopology(
  topology: Topology,
  existing: ExistingTopics,
): ConfiguredTopology | InvalidTopologyError {
  const { epoch } = topology;

  try {
    requireSourceTopics(topology, existing);
    const countOf = decidePartitionCounts(topology, existing);
    const ids = [...topology.subtopologies.keys()].sort();
    const subtopologies = new Map(ids.map((id) => [id, configure(topology.subtopologies.get(id)!, countOf)]));
    const missing = missingTopics(topology, subtopologies, existing);
    const names = missing.map(({ name }) => name);

    const problem =
      missing.length === 0
        ? null
        : {
            code: StreamsStatus.MISSING_INTERNAL_TOPICS,
            detail: `Internal topics are missing: ${summary(names)}`,
          };
    return { epoch, subtopologies, topicsToCreate: missing, problem };
  } catch (error) {
    if (error instanceof WrongTopicsError)
      return { epoch, subtopologies: null, topicsToCreate: [], problem: error.status };
    if (error instanceof InvalidTopologyError) return error;
    throw error;
  }
}

/** Lists up to three names. */
function summary(names: readonly string[]): string {
  const rest = names.length > 3 ? ` and ${names.length - 3} additional topics` : '';
  return names.slice(0, 3).join(', ') + rest;
}

function requireSourceTopics({ subtopologies }: Topology, existing: ExistingTopics): void {
  const sources = new Set([...subtopologies.values()].flatMap(({ sourceTopics }) => sourceTopics));
  const missing = [...sources].filter((topic) => existing(topic) === undefined).sort();
  if (missing.length === 0) return;
  const detail = `Source topics ${summary(missing)} are missing.`;
  throw new WrongTopicsError({ code: StreamsStatus.MISSING_SOURCE_TOPICS, detail });
}

type CountOf = (topic: string) => { readonly existing: number | undefined; readonly decided: number | undefined };

function configure(subtopology: Subtopology, countOf: CountOf): ConfiguredSubtopology {
  const counts = sourcesOf(subtopology).map((topic) => {
    const { existing, decided } = countOf(topic);
    const count = existing ?? decided;
    if (count === undefined) throw new InvalidTopologyError(ErrorCode.UNKNOWN_SERVER_ERROR, null);
    return count;
  });
  if (counts.length === 0) throw new InvalidTopologyError(ErrorCode.UNKNOWN_SERVER_ERROR, null);

  const withCount = (topic: TopicInfo): TopicInfo => {
    const partitions = topic.partitions === 0 ? countOf(topic.name).decided : topic.partitions;
    if (partitions === undefined || partitions < 1)
      throw new InvalidTopologyError(ErrorCode.UNKNOWN_SERVER_ERROR, null);
    return { ...topic, partitions };
  };

  return {
    subtopology,
    taskCount: Math.max(...counts),
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map(withCount),
    stateChangelogTopics: subtopology.stateChangelogTopics.map(withCount),
  };
}

/**
 * Returns the missing internal topics, in the order of a `HashMap`. Internal topics that exist must have the expected
 * number of partitions.
 */
function missingTopics(
  topology: Topology,
  subtopologies: ReadonlyMap<string, ConfiguredSubtopology>,
  existing: ExistingTopics,
): CreatableTopic[] {
  const wanted = new JavaHashMap<string, TopicInfo>(javaHashCode);
  for (const { repartitionSourceTopics, stateChangelogTopics } of subtopologies.values())
    for (const topics of [repartitionSourceTopics, stateChangelogTopics])
      for (const name of inHashOrder(topics.map((topic) => topic.name)))
        wanted.put(name, topics.find((topic) => topic.name === name)!);

  for (const name of requiredTopics(topology)) {
    const found = existing(name);
    const expected = wanted.get(name)?.partitions;
    if (found === undefined || expected === undefined) continue;
    wanted.delete(name);
    if (found === expected) continue;
    const detail = `Existing topic ${name} has different number of partitions: expected ${expected}, found ${found}`;
    throw new WrongTopicsError({ code: StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS, detail });
  }

  return wanted.keys().map((name) => creatableTopicOf(wanted.get(name)!));
}

function creatableTopicOf({ name, partitions, replicationFactor, topicConfigs }: TopicInfo): CreatableTopic {
  return newCreatableTopic({
    name,
    numPartitions: partitions,
    replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
    configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
  });
}
