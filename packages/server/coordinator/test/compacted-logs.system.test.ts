/**
 * A coordinator that loads a compacted log has the same groups as the one that wrote the log, whichever superseded
 * records are gone.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import {
  newConsumerGroupDescribeRequest,
  newListGroupsRequest,
  newStreamsGroupDescribeRequest,
} from '@skarab/protocol';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { compactAtRandom } from '../src/testing/index.ts';
import { countingRandom, GroupHost } from './group-host.ts';
import type { TestLog } from './memory-host.ts';
import { ConsumerWorld } from './random-consumers.ts';
import { StreamsWorld } from './random-streams.ts';

const groupIds = ['g', 'h'];

/** Loads a log, and returns its groups as clients see them. */
function groupsOf({ config, topics }: GroupHost, log: TestLog): unknown {
  const host = new GroupHost({ config });
  host.setTopics(topics);
  host.logs.set(0, log);
  host.elect();
  const described = [
    ...host.ask('consumerGroupDescribe', newConsumerGroupDescribeRequest({ groupIds })).groups,
    ...host.ask('streamsGroupDescribe', newStreamsGroupDescribeRequest({ groupIds })).groups,
  ].map((group) => ({ ...group, members: group.members.toSorted((a, b) => (a.memberId < b.memberId ? -1 : 1)) }));
  const { groups } = host.ask('listGroups', newListGroupsRequest());
  return { described, listed: groups.toSorted((a, b) => (a.groupId < b.groupId ? -1 : 1)) };
}

const worlds = {
  'consumer groups that change their protocol': (seed: number) =>
    new ConsumerWorld(seed, { random: countingRandom(), hasMigrations: true }),
  'streams groups': (seed: number) => new StreamsWorld(seed, countingRandom()),
};

for (const [name, newWorld] of Object.entries(worlds)) {
  test(`loads the same ${name} from every compacted log`, () => {
    for (const seed of seeds(12, [628244687])) {
      const world = newWorld(seed);
      const random = seededRandom(seed);
      for (let step = 1; step <= 200; step++) {
        world.step();
        if (step % 20 !== 0) continue;
        const log = world.host.log();
        const expected = groupsOf(world.host, { ...log, batches: [...log.batches] });
        for (let round = 0; round < 3; round++) {
          const batches = compactAtRandom(log.batches, log.highWatermark, random);
          assert.deepEqual(groupsOf(world.host, { ...log, batches }), expected, `seed ${seed}, step ${step}`);
        }
      }
    }
  });
}
