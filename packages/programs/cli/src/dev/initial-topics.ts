/** Creates the topics of `skarab dev --topic` and produces the messages of `--seed`. */
import { type Progress, UsageError } from '@skarab/command-line';
import type { RunningNode } from '../node/running-node.ts';
import { type SeedMessage, seedError } from './seed-file.ts';

export interface InitialTopic {
  readonly name: string;
  /** The number of partitions, or -1 for the broker's default. */
  readonly partitions: number;
}

const DEFAULT_PARTITIONS = -1;
/** Limits the messages in flight. */
const MESSAGES_AT_ONCE = 1000;

/**
 * Parses topics, each `NAME` or `NAME:PARTITIONS`.
 *
 * @throws UsageError
 */
export function parseTopics(texts: readonly string[]): InitialTopic[] {
  const topics = texts.map(parseTopic);
  const names = topics.map(({ name }) => name);
  const repeated = names.find((name, i) => names.indexOf(name) !== i);
  if (repeated !== undefined) throw new UsageError(`--topic names '${repeated}' twice`);
  return topics;
}

function parseTopic(text: string): InitialTopic {
  const [, name, partitions] = /^([^:]+)(?::([1-9]\d*))?$/.exec(text) ?? [];
  if (name === undefined) throw new UsageError(`invalid value '${text}' for --topic; expected NAME or NAME:PARTITIONS`);
  return { name, partitions: partitions === undefined ? DEFAULT_PARTITIONS : Number(partitions) };
}

/**
 * @throws ApiError if a topic cannot be created.
 * @throws KafkaError SEED if a message cannot be produced. The error names the message's line.
 */
export async function createInitialTopics(
  node: RunningNode,
  topics: readonly InitialTopic[],
  messages: readonly SeedMessage[],
  progress: Progress,
): Promise<void> {
  const seeded = new Set(messages.map(({ topic }) => topic));
  for (const { name } of topics) seeded.delete(name);
  const others = [...seeded].map((name) => ({ name, partitions: DEFAULT_PARTITIONS }));
  for (const { name, partitions } of [...topics, ...others]) await node.createTopic(name, partitions, {});

  for (let i = 0; i < messages.length; i += MESSAGES_AT_ONCE) {
    progress.update('Producing the messages of --seed', i, messages.length);
    const next = messages.slice(i, i + MESSAGES_AT_ONCE);
    await Promise.all(
      next.map(({ topic, message, place }) =>
        node.produce(topic, message).catch((error: unknown) => Promise.reject(seedError(place, error))),
      ),
    );
  }
}
