/**
 * AddOffsetsToTxn v0–v4 and TxnOffsetCommit v0–v6, and the offsets that are visible during a transaction; part of the
 * transactions script.
 */
import { type Uuid, ZERO_UUID } from '@skarab/base';
import {
  ApiKey,
  type EndTxnResponse,
  type FindCoordinatorResponse,
  newFindCoordinatorRequest,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  newOffsetFetchRequestTopics,
} from '@skarab/protocol';
import type { Recorder } from '../transcript/recorder.ts';
import { makeTopic } from './messages.ts';
import { addOffsets, commitOffset, end, settled, started } from './transaction-messages.ts';

const TOPIC = 'transactions-offsets';

function offsets(groupId: string, requireStable: boolean) {
  const topics = [newOffsetFetchRequestTopics({ name: TOPIC, partitionIndexes: [0, 1] })];
  return newOffsetFetchRequest({
    groups: [newOffsetFetchRequestGroup({ groupId, memberId: null, memberEpoch: -1, topics })],
    requireStable,
  });
}

/** Commits offsets within transactions, for transaction version 1 and 2. */
export async function transactionalOffsets(r: Recorder): Promise<void> {
  const topicId = (await makeTopic(r, TOPIC, { partitions: 2 })) as Uuid;
  await r.prepare<FindCoordinatorResponse>(
    ApiKey.FIND_COORDINATOR,
    4,
    newFindCoordinatorRequest({ coordinatorKeys: ['txn-group'] }),
    ({ coordinators }) => coordinators[0]?.errorCode === 0,
  );
  await old(r);
  await recent(r);
  await byTopicId(r, topicId);
}

async function old(r: Recorder): Promise<void> {
  const p = await started(r, 'txn-offsets-old');
  const group = 'txn-group';
  const [addApi, commitApi] = [ApiKey.ADD_OFFSETS_TO_TXN, ApiKey.TXN_OFFSET_COMMIT];
  await r.call('offsets before adding them', commitApi, [0, 4], commitOffset(p, group, [[TOPIC, 0, 5]]));
  await r.call('adding offsets', addApi, [0, 4], addOffsets(p, group));
  await r.call('adding offsets with an old epoch', addApi, [0, 4], addOffsets({ ...p, producerEpoch: -1 }, group));
  await r.call('adding offsets with an unknown id', addApi, 4, addOffsets({ ...p, producerId: 9999999n }, group));

  await r.call(
    'adding offsets to an unknown transactional id',
    addApi,
    4,
    addOffsets({ ...p, transactionalId: 'txn-none' }, group),
  );
  await r.call('offsets', commitApi, [0, 4], (version) => commitOffset(p, group, [[TOPIC, 0, 10 + version]]));

  await r.call(
    'offsets of unknown partitions',
    commitApi,
    3,
    commitOffset(p, group, [
      [TOPIC, 9, 1],
      ['transactions-none', 0, 1],
      [TOPIC, 1, 7],
    ]),
  );

  await r.call(
    'offsets with too much metadata',
    commitApi,
    3,
    commitOffset(p, group, [
      [TOPIC, 0, 1, 'x'.repeat(5000)],
      [TOPIC, 1, 8, 'fine'],
    ]),
  );

  await r.call('offsets with an empty group ID', commitApi, 3, commitOffset(p, '', [[TOPIC, 0, 1]]));
  await r.call(
    'offsets of an unknown generation',
    commitApi,
    3,
    commitOffset(p, group, [[TOPIC, 0, 1]], { generationIdOrMemberEpoch: 5, memberId: 'm' }),
  );

  await r.call(
    'offsets of an unknown group, with a generation',
    commitApi,
    3,
    commitOffset(p, 'txn-group-none', [[TOPIC, 0, 1]], { generationIdOrMemberEpoch: 5 }),
  );

  await r.call(
    'offsets with an old epoch',
    commitApi,
    [3, 5],
    commitOffset({ ...p, producerEpoch: -1 }, group, [[TOPIC, 0, 1]]),
  );

  await r.call('reading offsets of an open transaction', ApiKey.OFFSET_FETCH, 9, offsets(group, false));
  await r.call('reading stable offsets of an open transaction', ApiKey.OFFSET_FETCH, 9, offsets(group, true));
  await r.call('committing offsets', ApiKey.END_TXN, 4, end(p, true));
  await settled(r, p);
  await r.call('reading stable offsets', ApiKey.OFFSET_FETCH, 9, offsets(group, true));
  await r.prepare(addApi, 4, addOffsets(p, group));
  await r.prepare(commitApi, 3, commitOffset(p, group, [[TOPIC, 0, 99]]));
  await r.call('aborting offsets', ApiKey.END_TXN, 4, end(p, false));
  await settled(r, p);
  await r.call('reading offsets after an abort', ApiKey.OFFSET_FETCH, 9, offsets(group, true));
}

async function recent(r: Recorder): Promise<void> {
  const p = await started(r, 'txn-offsets-new');
  const group = 'txn-group-new';
  await r.call(
    'offsets of a new producer',
    ApiKey.TXN_OFFSET_COMMIT,
    5,
    commitOffset(p, group, [
      [TOPIC, 0, 41],
      [TOPIC, 1, 42],
    ]),
  );
  await r.call('stable offsets of a new producer', ApiKey.OFFSET_FETCH, 9, offsets(group, true));

  const { producerEpoch, producerId } = await r.call<EndTxnResponse>(
    'a new producer commits',
    ApiKey.END_TXN,
    5,
    end(p, true),
  );
  const next = { ...p, producerEpoch, producerId };
  await settled(r, p);
  await r.call('stable offsets once they are committed', ApiKey.OFFSET_FETCH, 9, offsets(group, true));

  await r.call(
    'offsets with the previous epoch',
    ApiKey.TXN_OFFSET_COMMIT,
    5,
    commitOffset(p, group, [[TOPIC, 0, 50]]),
  );

  await r.call(
    'offsets of the next transaction',
    ApiKey.TXN_OFFSET_COMMIT,
    5,
    commitOffset(next, group, [[TOPIC, 0, 51]]),
  );
  await r.call('a new producer aborts', ApiKey.END_TXN, 5, end(next, false));
  await settled(r, p);
  await r.call('stable offsets once the next is aborted', ApiKey.OFFSET_FETCH, 9, offsets(group, true));
}

async function byTopicId(r: Recorder, topicId: Uuid): Promise<void> {
  const p = await started(r, 'txn-offsets-ids');
  const group = 'txn-group-ids';
  const commit = (title: string, id: Uuid, partition: number, fields: Parameters<typeof commitOffset>[3] = {}) => {
    const request = commitOffset(p, group, [[TOPIC, partition, 61]], fields);
    const topics = request.topics.map((topic) => ({ ...topic, topicId: id }));
    return r.call(title, ApiKey.TXN_OFFSET_COMMIT, 6, { ...request, topics });
  };
  await commit('offsets by topic ID, of an unknown group', topicId, 0, { generationIdOrMemberEpoch: 5 });
  await commit('offsets by topic ID', topicId, 0);
  await commit('offsets by topic ID, of an unknown partition', topicId, 9);
  await commit('offsets of an unknown topic ID', 'AAAAAAAAAAAAAAAAAAAAZw' as Uuid, 0);
  await commit('offsets without a topic ID', ZERO_UUID, 0);
  await r.call('committing offsets by topic ID', ApiKey.END_TXN, 5, end(p, true));
  await settled(r, p);
  await r.call('stable offsets that were committed by topic ID', ApiKey.OFFSET_FETCH, 9, offsets(group, true));
}
