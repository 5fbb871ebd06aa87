/**
 * Requests from nodes to the controller: envelopes, registration and heartbeats of brokers, ISR changes, producer IDs,
 * directories.
 *
 * None of them may disturb the broker under test: they are rejected, only validated, or name an unknown broker.
 */
import {
  ApiKey,
  type BrokerRegistrationResponse,
  decodeCreateTopicsResponse,
  decodeResponseFrame,
  type EnvelopeResponse,
  encodeCreateTopicsRequest,
  encodeMetadataRequest,
  newAllocateProducerIdsRequest,
  newAlterPartitionRequest,
  newAlterPartitionRequestPartitionData,
  newAlterPartitionRequestTopicData,
  newAssignReplicasToDirsRequest,
  newBrokerHeartbeatRequest,
  newBrokerRegistrationRequest,
  newCreatableTopic,
  newCreateTopicsRequest,
  newDescribeDelegationTokenRequest,
  newDescribeUserScramCredentialsRequest,
  newEnvelopeRequest,
  newMetadataRequest,
} from '@skarab/protocol';
import { encodePrincipal } from '@skarab/security';
import type { Recorder } from '../transcript/recorder.ts';
import type { Script } from '../transcript/script.ts';
import { frameOf } from './inner-frame.ts';

const on = 'controller';
const unknownBroker = 77;

async function envelopes(r: Recorder): Promise<void> {
  const topic = newCreatableTopic({ name: 'controllers-dry', numPartitions: 1, replicationFactor: 1 });
  const dry = newCreateTopicsRequest({ timeoutMs: 5_000, validateOnly: true, topics: [topic] });
  const requestData = frameOf(ApiKey.CREATE_TOPICS, 5, encodeCreateTopicsRequest, dry);
  const requestPrincipal = encodePrincipal({ type: 'User', name: 'somebody' });
  const clientHostAddress = Buffer.of(127, 0, 0, 1);
  const whole = { requestData, requestPrincipal, clientHostAddress };

  const inner = ({ responseData, ...rest }: EnvelopeResponse): unknown => {
    if (responseData === null || responseData.length === 0) return { ...rest, responseData };
    const { header, body } = decodeResponseFrame(responseData, ApiKey.CREATE_TOPICS, 5);
    return { ...rest, header, body: decodeCreateTopicsResponse(body, 5) };
  };

  const call = (title: string, fields: Partial<typeof whole>) =>
    r.call(title, ApiKey.ENVELOPE, 0, newEnvelopeRequest({ ...whole, ...fields }), { on, show: inner });
  await call('a topic in an envelope, validate only', {});
  await call('an envelope with an IPv6 address', { clientHostAddress: Buffer.alloc(16, 1) });
  await call('an envelope with an invalid address', { clientHostAddress: Buffer.of(1, 2, 3) });
  await call('an envelope with an invalid principal', { requestPrincipal: Buffer.of(0, 9) });
  const metadata = frameOf(ApiKey.METADATA, 9, encodeMetadataRequest, newMetadataRequest());
  await call('an envelope with a request that cannot be forwarded', { requestData: metadata });
  await call('an envelope with a truncated request', { requestData: requestData.subarray(0, requestData.length - 9) });
}

async function brokers(r: Recorder): Promise<void> {
  const registration = newBrokerRegistrationRequest({ brokerId: unknownBroker, clusterId: 'AAAAAAAAAAAAAAAAAAAAAA' });
  const positive = (response: BrokerRegistrationResponse): unknown => ({ ...response, brokerEpoch: 'left out' });
  await r.call('a broker of another cluster', ApiKey.BROKER_REGISTRATION, [0, 4], registration, { on, show: positive });
  const heartbeat = newBrokerHeartbeatRequest({ brokerId: unknownBroker, brokerEpoch: 5n });
  await r.call('a heartbeat of an unknown broker', ApiKey.BROKER_HEARTBEAT, [0, 2], heartbeat, { on });
  const stale = newBrokerHeartbeatRequest({ brokerId: 1, brokerEpoch: 0n });
  await r.call('a heartbeat with a stale broker epoch', ApiKey.BROKER_HEARTBEAT, [0, 2], stale, { on });
  const isr = newAlterPartitionRequest({ brokerId: 1, brokerEpoch: 0n });
  await r.call('no ISR changes, with a stale broker epoch', ApiKey.ALTER_PARTITION, [2, 3], isr, { on });
  const partition = newAlterPartitionRequestPartitionData();
  isr.topics.push(newAlterPartitionRequestTopicData({ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions: [partition] }));
  await r.call('ISR changes with a stale broker epoch', ApiKey.ALTER_PARTITION, [2, 3], isr, { on });
  const ids = newAllocateProducerIdsRequest({ brokerId: unknownBroker, brokerEpoch: 5n });
  await r.call('producer IDs for an unknown broker', ApiKey.ALLOCATE_PRODUCER_IDS, 0, ids, { on });
  const directories = newAssignReplicasToDirsRequest({ brokerId: unknownBroker, brokerEpoch: 5n });
  await r.call('directories of an unknown broker', ApiKey.ASSIGN_REPLICAS_TO_DIRS, 0, directories, { on });
}

async function descriptions(r: Recorder): Promise<void> {
  await r.call('tokens', ApiKey.DESCRIBE_DELEGATION_TOKEN, 3, newDescribeDelegationTokenRequest(), { on });
  const users = newDescribeUserScramCredentialsRequest({ users: [{ name: 'nobody' }] });
  await r.call('credentials', ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, users, { on });
}

const UNHANDLED = 'JVM controllers advertise this API but have no handler for it; Skarab responds as brokers do';

export const controllersScript: Script = {
  name: 'controllers',
  differences: [
    {
      title: 'tokens',
      reason: UNHANDLED,
      ours: 'DescribeDelegationToken v3: { errorCode: 64, tokens: [], throttleTimeMs: 0 }',
    },
    {
      title: 'credentials',
      reason: UNHANDLED,
      ours: `DescribeUserScramCredentials v0: {
  throttleTimeMs: 0
  errorCode: 0
  errorMessage: ""
  results: [{ user: "nobody", errorCode: 91, errorMessage: "Attempt to describe a user credential that does not exist: nobody", credentialInfos: [] }]
}`,
    },
  ],
  run: async (r) => {
    await envelopes(r);
    await brokers(r);
    await descriptions(r);
  },
};
