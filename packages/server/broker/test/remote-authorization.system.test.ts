/**
 * Requests have the same results if Open Policy Agent decides, although its decisions arrive after their handlers have
 * begun.
 */
// Needs bash, because it runs the scripts in bin/.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ApiKey,
  type DeleteTopicsResponse,
  ErrorCode,
  newCreatableTopic,
  newCreateTopicsRequest,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { skarab, startBroker, waitForTopics } from '../../../../tests/harness/raw-client/brokers.ts';
import {
  ADMIN,
  attemptAll,
  authorizationProperties,
  authorizationScript,
  userOf,
} from './authorization/authorization-script.ts';
import { SLOW_TOPIC, startPolicyServer } from './authorization/policy-server.ts';
import { Users } from './authorization/users.ts';
import { type Difference, expectAsJvm, recorded, type Script, transcribe } from './transcript/script.ts';

/** The policy replaces ACLs. */
const withoutAcls = ['DescribeAcls', 'CreateAcls', 'DeleteAcls'].flatMap((api) =>
  ['broker', 'controller'].map((listener): Difference => {
    const title = `${api} at the ${listener}`;
    const ours = recorded(authorizationScript).get(title)!.replace('"NONE', '"SECURITY_DISABLED');
    return { title, reason: 'ACLs have no effect', ours };
  }),
);
const acknowledged: Difference = {
  title: 'ShareAcknowledge in the audit log',
  reason: 'the permissions on all topics are fetched at once',
  ours: '["READ GROUP:g", "READ TOPIC:t"]',
};
const script: Script = {
  ...authorizationScript,
  differences: [...(authorizationScript.differences ?? []), ...withoutAcls, acknowledged],
  run: (r, target) => attemptAll(r, target, async () => {}),
};

test('requests whose authorization takes time', async (t) => {
  const properties = {
    ...authorizationProperties(),
    'authorizer.class.name': 'org.openpolicyagent.kafka.OpaAuthorizer',
    'opa.authorizer.url': await startPolicyServer(t),
  };
  const broker = await startBroker(t, skarab, { properties });

  await t.test('are allowed and denied as with ACLs', async () => {
    expectAsJvm(script, await transcribe(script, broker));
  });

  await t.test('append in their order', async () => {
    const users = new Users(broker);
    t.after(() => users.close());
    const admin = await users.client('broker', ADMIN);
    const topics = ['fast', SLOW_TOPIC].map((name) =>
      newCreatableTopic({ name, numPartitions: 1, replicationFactor: 1 }),
    );
    await admin.call(ApiKey.CREATE_TOPICS, 7, newCreateTopicsRequest({ topics, timeoutMs: 10_000 }));
    await waitForTopics(admin, { fast: 1, [SLOW_TOPIC]: 1 });
    const producer = await users.client('broker', userOf('WRITE TOPIC'));
    const records = buildBatch({ records: [{ key: null, value: Buffer.from('x'), timestamp: Date.now() }] });

    const produce = async (...names: string[]): Promise<bigint> => {
      const partitionData = [newPartitionProduceData({ index: 0, records })];
      const topicData = names.map((name) => newTopicProduceData({ name, partitionData }));
      const request = newProduceRequest({ acks: 1, timeoutMs: 10_000, topicData });
      const { responses } = await producer.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
      return responses[0]!.partitionResponses[0]!.baseOffset;
    };

    // The second request needs only a decision that arrives earlier.
    assert.deepEqual(await Promise.all([produce('fast', SLOW_TOPIC), produce('fast'), produce('fast')]), [0n, 1n, 2n]);
  });

  await t.test('delete an existing topic', async () => {
    const users = new Users(broker);
    t.after(() => users.close());
    const admin = await users.client('broker', ADMIN);
    const topics = [newCreatableTopic({ name: 'gone', numPartitions: 1, replicationFactor: 1 })];
    await admin.call(ApiKey.CREATE_TOPICS, 7, newCreateTopicsRequest({ topics, timeoutMs: 10_000 }));
    const user = await users.client('broker', userOf('DELETE TOPIC'));
    const request = newDeleteTopicsRequest({ topics: [newDeleteTopicState({ name: 'gone' })], timeoutMs: 10_000 });
    const { responses } = await user.call<DeleteTopicsResponse>(ApiKey.DELETE_TOPICS, 6, request);
    assert.equal(responses[0]!.errorCode, ErrorCode.NONE);
  });
});
