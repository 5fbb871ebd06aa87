/** A broker in the test's process, and members of applications that run on it. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Admin, Kafka, text } from '@skarab/client';
import { type Streams, type StreamsEvent, type StreamsOptions, startStreams, Topology, topic } from '@skarab/streams';
import { startBroker, type TestBroker } from '@skarab/testing';
import { eventually } from '../../../../tests/harness/eventually.ts';

export const textTopic = (name: string) => topic(name, { key: text, value: text });

/** Counts the words of `lines`, and writes the counts as text to `counts`. */
export function wordCount() {
  const app = new Topology();
  const counts = app
    .stream(textTopic('lines'))
    .flatMapValues((line) => line.split(' '))
    .groupBy((word) => word, { name: 'words', key: text, value: text })
    .count({ name: 'totals' });
  counts
    .toStream()
    .mapValues((count) => String(count))
    .to(textTopic('counts'));
  return { app, counts };
}

export interface RunningMember {
  readonly streams: Streams;
  readonly events: StreamsEvent[];
  /** Resolves once the member runs so many tasks, and restores none. */
  running(count: number): Promise<void>;
  metric(name: string): number;
}

export interface Scene {
  readonly broker: TestBroker;
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly directory: string;
  /** Starts a member of the application `app`, which is closed when the test ends. */
  start(topology: Topology, options?: Partial<StreamsOptions>, kafka?: Kafka): Promise<RunningMember>;
  /** Resolves once the last committed value of each key in a topic is as expected. */
  untilLatest(topic: string, expected: Readonly<Record<string, string | null>>): Promise<void>;
}

const QUICK_GROUPS = {
  'group.initial.rebalance.delay.ms': '0',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '50',
  'group.streams.heartbeat.interval.ms': '100',
  'transaction.state.log.num.partitions': '1',
};

/** The broker looks for expired records once a second, and tests write timestamps of 1970. */
const KEEPS_OLD_RECORDS = { 'retention.ms': '-1' };

/** `topics` has the partition counts. */
export async function sceneOf(
  t: TestContext,
  topics: Readonly<Record<string, number>>,
  config: Readonly<Record<string, string>> = {},
): Promise<Scene> {
  const broker = await startBroker({
    topics: Object.entries(topics).map(([name, partitions]) => ({
      topic: name,
      partitions,
      configs: KEEPS_OLD_RECORDS,
    })),
    config: { ...QUICK_GROUPS, ...config },
  });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers, retryBackoffMs: 20, retryBackoffMaxMs: 100 });

  const admin = kafka.admin();
  const directory = mkdtempSync(join(tmpdir(), 'skarab-streams-'));
  const members: Streams[] = [];
  t.after(async () => {
    await Promise.allSettled(members.map((streams) => streams.close()));
    await admin.close();
    await broker.close();
    rmSync(directory, { recursive: true, force: true });
  });

  const start: Scene['start'] = async (topology, options = {}, cluster = kafka) => {
    const events: StreamsEvent[] = [];
    const onEvent = (event: StreamsEvent): void => {
      events.push(event);
      options.onEvent?.(event);
    };

    const defaults = {
      applicationId: 'app',
      stateDirectory: directory,
      commitIntervalMs: 10,
      heartbeatIntervalMs: 100,
      transactionTimeoutMs: 60_000,
    };

    const streams = await startStreams(cluster, topology, {
      ...defaults,
      consumer: { fetchMaxWaitMs: 50 },
      ...options,
      onEvent,
    });
    members.push(streams);
    return memberOf(streams, events);
  };

  const untilLatest: Scene['untilLatest'] = (name, expected) =>
    eventually(async () => {
      const messages = await broker.messages(name);
      assert.deepEqual(Object.fromEntries(messages.map(({ key, value }) => [key, value])), expected);
    });
  return { broker, kafka, admin, directory, start, untilLatest };
}

function memberOf(streams: Streams, events: StreamsEvent[]): RunningMember {
  return {
    streams,
    events,
    running: (count) =>
      eventually(async () =>
        assert.deepEqual(
          streams.tasks().map(({ phase }) => phase),
          Array(count).fill('running'),
        ),
      ),
    metric: (name) =>
      streams.metrics().reduce((sum, one) => sum + (one.name === `org.apache.kafka.stream.${name}` ? one.value : 0), 0),
  };
}

/** Returns records for `broker.produce`, whose keys count up. */
export function lines(...values: readonly string[]): { key: string; value: string }[] {
  return values.map((value, index) => ({ key: String(index), value }));
}

export function protocolOf({ events }: RunningMember): string | undefined {
  return events.find((event) => event.type === 'joined')?.protocol;
}

export function warningsOf({ events }: RunningMember): string[] {
  return events.flatMap((event) => (event.type === 'warning' ? [event.code] : []));
}
