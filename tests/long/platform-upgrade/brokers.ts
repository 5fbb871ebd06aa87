/** What the brokers keep: tiered records, transactions, groups, users, ACLs, quotas and configurations. */
import assert from 'node:assert/strict';
import { ClientError, type Kafka, text } from '@skarab/client';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { ascending, MECHANISM, PASSWORD, type Part, type Platform, patiently, readNumbers } from './platform.ts';
import { PATIENCE_MS } from './service.ts';

const EVENTS = 'shop-events';
export const PAYMENTS = 'shop-payments';
/** A consumer group and a share group that stop after some records, and have no members during the upgrade. */
const [IDLE_GROUP, IDLE_SHARE_GROUP] = ['shop-idle', 'shop-idle-share'];
const SHARE_GROUP = 'shop-share';
const TAKEN = 5;

export async function startBrokerData(platform: Platform): Promise<Part> {
  const { admin } = platform;
  const shop = await createUser(platform);
  const tiered = { 'remote.storage.enable': true, 'local.retention.bytes': 1, 'internal.segment.bytes': 8192 };
  await platform.createTopic(EVENTS, 1, tiered);
  await platform.createTopic(PAYMENTS, 1);
  for (const name of [SHARE_GROUP, IDLE_SHARE_GROUP])
    await admin.alterConfigs({ type: 'GROUP', name, set: { 'share.auto.offset.reset': 'earliest' } });

  const producer = shop.producer({ deliveryTimeoutMs: PATIENCE_MS });
  platform.defer(() => producer.close());
  const events = platform.startLoad('events', (n) => producer.send({ topic: EVENTS, value: String(n).padEnd(1000) }));
  const payments = startPayments(platform, shop);

  const reading = { topics: EVENTS, value: text };
  const members = [
    shop.shareConsumer({ ...reading, groupId: SHARE_GROUP }),
    ...(['classic', 'consumer'] as const).map((groupProtocol) =>
      shop.consumer({ ...reading, groupId: `shop-${groupProtocol}`, groupProtocol, autoOffsetReset: 'earliest' }),
    ),
  ].map((consumer) => {
    const received: number[] = [];
    const read = async (): Promise<void> => {
      for await (const { value } of consumer) received.push(Number(value));
    };
    read().catch((error: unknown) => console.error('a group member has failed', error));
    platform.defer(() => consumer.close());
    return received;
  });

  const localStart = async () =>
    (await admin.listOffsets({ topic: EVENTS, partition: 0, at: 'earliest-local' })).offset;
  await patiently(async () => (await localStart()) > TAKEN);
  await admin.alterGroupOffsets(IDLE_GROUP, [{ topic: EVENTS, partition: 0, offset: TAKEN }]);
  const jobs = await takeJobs(shop, (taken) => taken.length >= TAKEN);

  const describe = async () => ({
    users: await admin.describeScramCredentials(),
    acls: new Set(await admin.describeAcls({})),
    quotas: await admin.describeQuotas({}),
    topicId: (await admin.describeTopics(EVENTS)).topicId,
    offsets: await admin.listGroupOffsets(IDLE_GROUP),
  });
  const before = await describe();

  return {
    progress: async () => Math.min(...members.map(({ length }) => length)),

    async finish() {
      jobs.push(...(await takeJobs(shop, (taken) => taken.length + jobs.length >= events.count)));
    },

    async check() {
      assert.deepEqual(await describe(), before);
      const stored = (await committedOutput(shop, EVENTS, text)).map(([, value]) => Number(value));
      assert.deepEqual(stored, events.numbers);
      assert.ok((await localStart()) > events.count - 20, 'the new build must copy segments and delete them locally');
      assert.deepEqual(await readNumbers(shop, PAYMENTS), payments.numbers);

      assert.deepEqual(ascending(jobs), events.numbers);
      for (const received of members) {
        assert.deepEqual(ascending(new Set(received)), events.numbers);
        assert.equal(received.lastIndexOf(0), received.indexOf(0), 'a group has started again');
      }

      await using user = shop.admin();
      await assert.rejects(user.createTopics({ name: 'other' }), { code: 'TOPIC_AUTHORIZATION_FAILED' });
      await using stranger = platform.connectAs('shop', 'wrong').admin();
      await assert.rejects(stranger.listTopics(), { code: 'AUTHENTICATION' });
    },

    damage: () => admin.deleteRecords({ topic: EVENTS, partition: 0, before: 1 }),
  };
}

async function createUser(platform: Platform): Promise<Kafka> {
  const { admin } = platform;
  await admin.alterScramCredentials({ user: 'shop', mechanism: MECHANISM, password: PASSWORD });
  await admin.alterQuotas({ entity: { user: 'shop' }, quotas: { producer_byte_rate: 1e7 } });
  const acl = { principal: 'User:shop', operation: 'ALL', resourceName: 'shop', patternType: 'PREFIXED' } as const;
  const resourceTypes = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID'] as const;
  await admin.createAcls(resourceTypes.map((resourceType) => ({ ...acl, resourceType })));
  return platform.connectAs('shop');
}

/** Aborts a transaction with the value -1 before each one that it commits. */
function startPayments(platform: Platform, shop: Kafka) {
  const producer = shop.producer({ transactionalId: 'shop-payments' });
  platform.defer(() => producer.close());
  const refusal = new Error('aborted on purpose');
  const attempt = (value: number): Promise<boolean> =>
    producer
      .transaction(async (transaction) => {
        await transaction.send({ topic: PAYMENTS, value: String(value) });
        if (value < 0) throw refusal;
        return true;
      })
      .catch((error: unknown) => {
        if (error === refusal || (error instanceof ClientError && error.abortable)) return false;
        throw error;
      });

  return platform.startLoad('payments', async (n) => {
    await attempt(-1);
    assert.ok((await attempt(n)) || (await attempt(n)) || (await attempt(n)), 'three transactions were aborted');
  });
}

/** Accepts records in the idle share group until `isEnough` holds. */
async function takeJobs(shop: Kafka, isEnough: (taken: readonly number[]) => boolean): Promise<number[]> {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  await using consumer = shop.shareConsumer({ groupId: IDLE_SHARE_GROUP, topics: EVENTS, value: text, signal });
  const taken: number[] = [];
  for await (const record of consumer) {
    await consumer.settle(record, 'accept');
    taken.push(Number(record.value));
    if (isEnough(taken)) break;
  }
  return taken;
}
