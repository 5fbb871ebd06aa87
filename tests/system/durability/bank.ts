/**
 * A test of transactions: clerks transfer money between accounts. Consumers of committed data must only see complete
 * transfers, so that the sum over all accounts is always 0.
 */
import assert from 'node:assert/strict';
import {
  ApiKey,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  newOffsetFetchRequestTopics,
  type OffsetFetchResponse,
} from '@skarab/protocol';
import { until } from '../../harness/eventually.ts';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';
import { ACCOUNT_COUNT, ACCOUNTS_TOPIC, Clerk } from './clerk.ts';
import { readCommitted, waitUntilStable } from './committed-reader.ts';
import type { LoadControl } from './load.ts';
import { createTopics } from './topics.ts';

export class Bank {
  readonly clerks: readonly Clerk[];

  constructor(seed: number, clerkCount = 4) {
    this.clerks = Array.from({ length: clerkCount }, (_, i) => new Clerk(`clerk-${i}`, i % 2 === 0, seed + i));
  }

  /** Creates the topic of the accounts unless it exists. */
  async open(client: RawClient): Promise<void> {
    const plan = { name: ACCOUNTS_TOPIC, partitions: ACCOUNT_COUNT, configs: { 'segment.bytes': '1048576' } };
    await createTopics(client, [plan], true);
  }

  /** Runs all clerks until they are stopped or the broker dies. */
  async run(port: number, control: LoadControl): Promise<void> {
    await Promise.all(this.clerks.map((clerk) => clerk.run(port, control)));
  }

  /** Restarts all clerks, which aborts their open transactions. */
  async beginAll(client: RawClient): Promise<void> {
    await Promise.all(this.clerks.map((clerk) => clerk.begin(client)));
  }

  /**
   * Compares the accounts with the outcomes that the clerks recorded; no transaction may be open. Returns the number of
   * committed transfers.
   */
  async audit(client: RawClient): Promise<number> {
    const transfers = new Map<string, number[]>();
    let sum = 0;
    for (let account = 0; account < ACCOUNT_COUNT; account++) {
      await waitUntilStable(client, ACCOUNTS_TOPIC, account);
      for (const value of await readCommitted(client, ACCOUNTS_TOPIC, account)) {
        const [name, number, amount] = value.split(' ');
        const key = `${name} ${number}`;
        transfers.set(key, [...(transfers.get(key) ?? []), Number(amount)]);
        sum += Number(amount);
      }
    }

    assert.equal(sum, 0, 'the accounts do not sum up to 0');
    for (const [key, amounts] of transfers) {
      assert.equal(amounts.length, 2, `transfer ${key} has ${amounts.length} records instead of 2`);
      assert.equal(amounts[0]! + amounts[1]!, 0, `transfer ${key} does not balance`);
    }

    for (const clerk of this.clerks) await this.#auditClerk(client, clerk, transfers);
    return transfers.size;
  }

  async #auditClerk(client: RawClient, clerk: Clerk, transfers: ReadonlyMap<string, unknown>): Promise<void> {
    let last = -1;
    for (const [number, outcome] of clerk.outcomes.entries()) {
      const isBooked = transfers.has(`${clerk.name} ${number}`);
      if (isBooked) last = number;
      if (outcome === 'committed or not') clerk.outcomes[number] = isBooked ? 'committed' : 'aborted';
      else assert.equal(isBooked, outcome === 'committed', `transfer ${number} of ${clerk.name} was ${outcome}`);
    }
    assert.equal(await committedOffset(client, clerk.group), last, `committed offset of ${clerk.name}`);
  }
}

/** Returns the stable committed offset of a group; -1 if there is none. */
async function committedOffset(client: RawClient, groupId: string): Promise<number> {
  const topics = [newOffsetFetchRequestTopics({ name: ACCOUNTS_TOPIC, partitionIndexes: [0] })];
  const groups = [newOffsetFetchRequestGroup({ groupId, memberId: null, memberEpoch: -1, topics })];
  const request = newOffsetFetchRequest({ groups, requireStable: true });
  const { committedOffset } = await until(async () => {
    const response = await client.call<OffsetFetchResponse>(ApiKey.OFFSET_FETCH, 9, request);
    const partition = response.groups[0]?.topics[0]?.partitions[0];
    return response.groups[0]?.errorCode === 0 && partition?.errorCode === 0 && partition;
  }, `the offset of ${groupId}`);
  return Number(committedOffset);
}
