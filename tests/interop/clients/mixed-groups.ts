/** Groups of both protocols in which our consumers and those of another client are members together. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type Consumer, type ConsumerOptions, type Kafka, text } from '@skarab/client';
import { pollUntil } from '../cluster/harness.ts';
import { parseGroupEvent } from '../jvm-tools/group-events.ts';
import type { ProgramProcess } from '../program-process.ts';

export const PARTITIONS = 4;

interface Group {
  readonly ours: ConsumerOptions<Buffer, string>;
  /** Whether our member joins first, so that it leads a classic group. */
  readonly startsAlone?: boolean;
}

const GROUPS = {
  range: { ours: { partitionAssignmentStrategy: ['range'], heartbeatIntervalMs: 200 } },
  cooperative: {
    ours: { partitionAssignmentStrategy: ['cooperative-sticky'], heartbeatIntervalMs: 200 },
    startsAlone: true,
  },
  consumer: { ours: { groupProtocol: 'consumer' } },
  // Ours chooses the protocol by itself and converts the group.
  converted: { ours: {} },
} satisfies Record<string, Group>;

/**
 * The other client: a program that reads the commands of GroupMembers.java, and the settings of its member in each
 * group.
 */
export interface OtherClient {
  readonly name: string;
  readonly program: ProgramProcess;
  readonly settings: Readonly<Record<keyof typeof GROUPS, string>>;
}

/** The members share the partitions of `topic` and receive everything; ours continue alone. */
export async function testMixedGroups(t: TestContext, kafka: Kafka, topic: string, other: OtherClient): Promise<void> {
  const { name, program, settings } = other;
  const groups = new Map<string, Group>(Object.entries(GROUPS).map(([kind, group]) => [`${name}-${kind}`, group]));
  await using producer = kafka.producer();
  let written = 0;
  const write = async (count: number): Promise<void> => {
    for (const end = written + count; written < end; written++)
      for (let partition = 0; partition < PARTITIONS; partition++)
        producer.write({ topic, partition, value: `${partition}-${written}` });
    await producer.flush();
  };
  await write(100);

  /** By group: the values that any member has received, and the partitions that the other client has. */
  const received = new Map([...groups.keys()].map((group) => [group, new Set<string>()]));
  const others = new Map([...groups.keys()].map((group) => [group, new Set<string>()]));
  program.onLine((line) => {
    const { what = '', group = '', words = [] } = parseGroupEvent(line) ?? {};
    if (what === 'assigned') for (const partition of words) others.get(group)!.add(partition);
    if (what === 'revoked' || what === 'lost') for (const partition of words) others.get(group)!.delete(partition);
    const [partition, from, to] = words.map(Number);
    if (what === 'delivered') for (let i = from!; i < to!; i++) received.get(group)!.add(`${partition}-${i}`);
    assert.notEqual(what, 'failed', line);
  });

  const consumers = new Map<string, Consumer<Buffer, string>>();
  const loops: Promise<void>[] = [];

  const addOurs = (group: string): void => {
    const options = { groupId: group, topics: topic, autoOffsetReset: 'earliest', value: text } as const;
    const consumer = kafka.consumer<Buffer, string>({ ...options, ...groups.get(group)!.ours });
    consumers.set(group, consumer);
    t.after(() => consumer.close());
    const values = received.get(group)!;
    loops.push(consumer.forEach(({ value }) => void values.add(value!)));
  };
  const state = (group: string): string =>
    `${group}: received ${received.get(group)!.size}, ours ${consumers.get(group)?.assignment.length}, others ${others.get(group)!.size}`;

  const untilShared = (count: number, what: string): Promise<unknown> => {
    const shares = `ours ${PARTITIONS - count}, others ${count}`;
    const isShared = (group: string): boolean =>
      state(group) === `${group}: received ${PARTITIONS * written}, ${shares}`;
    return pollUntil(
      async () => [...groups.keys()].filter((group) => !isShared(group)).map(state),
      (open) => open.length === 0,
      `${what}\n${program.output}`,
    );
  };

  for (const [group, { startsAlone }] of groups) if (startsAlone) addOurs(group);
  await pollUntil(
    async () => consumers.get(`${name}-cooperative`)!.assignment.length,
    (count) => count === PARTITIONS,
    'ours leads',
  );

  for (const [kind, setting] of Object.entries(settings))
    program.send(`join ${name}-${kind} ${name}-${kind}-member ${setting}`);
  await program.until(async () => [...others.values()].every(({ size }) => size > 0), `members of ${name}`);
  for (const [group, { startsAlone }] of groups) if (!startsAlone) addOurs(group);
  await write(100);
  await untilShared(PARTITIONS / 2, `the members of ${name} and ours share the partitions`);
  assert.equal(await program.finish(), 0);

  await write(100);
  await untilShared(0, 'ours have all partitions');
  for (const consumer of consumers.values()) await consumer.close();
  await Promise.all(loops);
}
