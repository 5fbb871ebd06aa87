/**
 * Measures many groups and large groups on one node: memory, CPU per heartbeat, and the duration of a rebalance.
 */

import { now, pause, retry } from '@skarab/load';
import { findCoordinatorApi, newFindCoordinatorRequest } from '@skarab/protocol';
import { cpuSecondsOf, residentOf } from '../process/proc-stat.ts';
import type { Measurement } from '../report/metrics.ts';
import { Server } from '../systems/server.ts';
import { ClassicMember } from '../wire/classic-member.ts';
import { ConsumerMember } from '../wire/consumer-member.ts';
import type { LifecycleContext, LifecycleScenario } from './scenario.ts';

const TOPIC = 'grouped';
const GROUP = 'group';
const GROUPS = 10_000;
const MEMBERS = 1000;
/** Maximum number of requests in flight on the connection. */
const WINDOW = 100;
const HEARTBEAT_ROUNDS = 3;
const POLL_MS = 20;
const SETTLE_MS = 3000;
const STABLE_TIMEOUT_MS = 120_000;

/** Runs `body` with a new server that has the topic. */
async function withTopic(
  { system, workDirectory }: LifecycleContext,
  partitions: number,
  body: (server: Server) => Promise<Measurement>,
): Promise<Measurement> {
  await using server = await Server.create(system, workDirectory);
  await server.start();
  await server.createTopic(TOPIC, partitions);
  return await body(server);
}

/** Calls `act` for all items, at most `WINDOW` at a time. */
async function inWindows<T>(all: readonly T[], act: (one: T) => Promise<void>): Promise<void> {
  for (let i = 0; i < all.length; i += WINDOW) await Promise.all(all.slice(i, i + WINDOW).map(act));
}

/**
 * Runs `act`, which adds `count` groups or members. Returns the growth of resident memory per group or member, in KiB.
 */
async function measureKibEach(server: Server, count: number, act: () => Promise<void>): Promise<number> {
  const resident = (): number => residentOf(server.pids[0]!)?.nowMiB ?? Number.NaN;
  await pause(SETTLE_MS);
  const before = resident();
  await act();
  await pause(SETTLE_MS);
  return ((resident() - before) * 1024) / count;
}

/** Creates a first group, so that the offsets topic exists and the coordinator is loaded before memory is measured. */
async function loadCoordinator(server: Server): Promise<void> {
  await retry('a coordinator', STABLE_TIMEOUT_MS, POLL_MS, async () => {
    await server.client.send(findCoordinatorApi, newFindCoordinatorRequest({ coordinatorKeys: ['first'] }));
    await new ConsumerMember(server.client, 'first').heartbeat(TOPIC);
    return true;
  });
}

const many: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'groups-10000',
  about:
    'Ten thousand groups of the consumer protocol with one member each: growth of resident memory for each group, and CPU of the broker ' +
    'for each heartbeat.',
  metrics: ['groupKiB', 'heartbeatUs'],
  set: 'full',
  needsStorage: true,
  run: (context) =>
    withTopic(context, 1, async (server) => {
      await loadCoordinator(server);
      const members = Array.from({ length: GROUPS }, (_, i) => new ConsumerMember(server.client, `${GROUP}-${i}`));
      const groupKiB = await measureKibEach(server, GROUPS, () =>
        inWindows(members, (member) => member.heartbeat(TOPIC)),
      );
      const before = cpuSecondsOf(server.pids[0]!) ?? Number.NaN;
      for (let i = 0; i < HEARTBEAT_ROUNDS; i++) await inWindows(members, (member) => member.heartbeat());
      const seconds = (cpuSecondsOf(server.pids[0]!) ?? Number.NaN) - before;
      return { groupKiB, heartbeatUs: (seconds * 1e6) / (GROUPS * HEARTBEAT_ROUNDS) };
    }),
};

const consumer: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'group-1000-consumer',
  about:
    'A group of the consumer protocol on a topic of 1,000 partitions grows from 999 to 1,000 members, which send heartbeats as fast as possible: ' +
    'time until each owns one partition in the same epoch, and memory for each of the first 999 members.',
  metrics: ['rebalanceMs', 'memberKiB'],
  set: 'full',
  needsStorage: true,
  run: (context) =>
    withTopic(context, MEMBERS, async (server) => {
      await loadCoordinator(server);
      const members = Array.from({ length: MEMBERS - 1 }, () => new ConsumerMember(server.client, GROUP));

      const untilStable = (): Promise<boolean> =>
        retry('a stable group', STABLE_TIMEOUT_MS, POLL_MS, async () => {
          await inWindows(members, (member) => member.heartbeat());
          const owned = members.reduce((sum, { ownedPartitions }) => sum + ownedPartitions, 0);
          const isBalanced = members.every(
            ({ epoch, ownedPartitions }) => epoch === members[0]!.epoch && ownedPartitions > 0,
          );
          return isBalanced && owned === MEMBERS ? true : undefined;
        });

      const memberKiB = await measureKibEach(server, members.length, async () => {
        await inWindows(members, (member) => member.heartbeat(TOPIC));
        await untilStable();
      });
      const last = new ConsumerMember(server.client, GROUP);
      const start = now();
      await last.heartbeat(TOPIC);
      members.push(last);
      await untilStable();
      return { rebalanceMs: now() - start, memberKiB };
    }),
};

const classic: LifecycleScenario = {
  kind: 'lifecycle',
  name: 'group-1000-classic',
  about:
    'A classic group grows from 999 to 1,000 members, each with its own connection: time until each has rejoined and received its assignment, ' +
    'and memory for each of the first 999 members with their connections.',
  metrics: ['rebalanceMs', 'memberKiB'],
  set: 'full',
  needsStorage: true,
  run: (context) =>
    withTopic(context, 1, async (server) => {
      await loadCoordinator(server);
      const members: ClassicMember[] = [];
      const join = async (): Promise<ClassicMember> => {
        const member = new ClassicMember(await server.nodes[0]!.connect(), GROUP);
        members.push(member);
        return member;
      };
      const hasOneGeneration = (): boolean => members.every(({ generation }) => generation === members[0]!.generation);

      try {
        const memberKiB = await measureKibEach(server, MEMBERS - 1, async () => {
          for (let i = 1; i < MEMBERS; i++) await join();
          await Promise.all(members.map((member) => member.joinAndSync()));
          while (!hasOneGeneration())
            await Promise.all(members.map(async (member) => (await member.isStable()) || member.joinAndSync()));
        });
        const others = [...members];
        const last = await join();
        const start = now();
        await Promise.all([last.joinAndSync(), ...others.map((member) => member.rejoinOnRebalance(POLL_MS))]);
        if (!hasOneGeneration()) throw new Error('the group rebalanced more than once');
        return { rebalanceMs: now() - start, memberKiB };
      } finally {
        for (const member of members) member.close();
      }
    }),
};

export const groupScenarios: readonly LifecycleScenario[] = [many, consumer, classic];
