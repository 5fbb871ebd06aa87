/**
 * Does for a member of a classic group what the coordinator does for a streams group: checks the topics of the
 * topology, creates the internal ones, and watches their partition counts.
 *
 * Each member does this by itself before it joins. So a member whose topology cannot run never disturbs the group.
 */
import type { KafkaError } from '@skarab/base';
import {
  ApiError,
  type CreatableTopic,
  type CreateTopicsResponse,
  createTopicsApi,
  ErrorCode,
  errorName,
  type MetadataResponse,
  metadataApi,
  newCreateTopicsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import {
  configureTopology,
  InvalidTopologyError,
  requiredTopics,
  sourcesOf,
  type Topology,
  topologyOf,
  toTopologyValue,
} from '@skarab/protocol/streams';
import type { SizedSubtopology } from './classic-protocol.ts';
import { type GroupCall, type GroupStep, type MemberDescription, type MemberPorts, NO_STEP } from './group-member.ts';
import type { GroupStatus } from './group-status.ts';

const WATCH_MS = 10_000;
const PROBLEM_MS = 500;
/** How soon to look for topics that have just been created. */
const CREATED_MS = 50;
const CREATE_TIMEOUT_MS = 15_000;

export class TopologyTopics {
  /** The subtopologies without `isStateful`, as of the last time that all topics were right. Undefined before that. */
  subtopologies: readonly Omit<SizedSubtopology, 'isStateful'>[] | undefined;
  readonly #topology: Topology;
  readonly #status: GroupStatus;
  readonly #ports: MemberPorts;
  #isBusy = false;
  #checkAtMs = 0;
  #creation: GroupCall | undefined;
  /** Why the last creation has failed, as an addition to the status. */
  #creationFailure = '';

  constructor({ topology }: MemberDescription, status: GroupStatus, ports: MemberPorts) {
    this.#topology = topologyOf(toTopologyValue(topology!));
    this.#status = status;
    this.#ports = ports;
  }

  step(nowMs: number): GroupStep {
    if (this.#isBusy) return NO_STEP;
    if (this.#creation === undefined && nowMs < this.#checkAtMs) return { calls: [], wakeAtMs: this.#checkAtMs };
    const call = this.#creation ?? this.#check();
    this.#creation = undefined;
    this.#isBusy = true;
    return { ...NO_STEP, calls: [call] };
  }

  #check(): GroupCall {
    const topics = requiredTopics(this.#topology).map((name) => newMetadataRequestTopic({ name }));
    return {
      to: 'any',
      api: metadataApi,
      request: newMetadataRequest({ topics, allowAutoTopicCreation: false }),
      onResponse: (response: MetadataResponse, nowMs) => this.#onMetadata(response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
  }

  #onMetadata({ brokers, controllerId, topics }: MetadataResponse, nowMs: number): void {
    // A broker that has just started knows no brokers yet, and its list of topics proves nothing.
    const codes = [
      brokers.length === 0 ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NONE,
      ...topics.map((one) => one.errorCode),
    ];
    const code = codes.find((one) => one !== ErrorCode.NONE && one !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (code !== undefined) {
      this.#onFailure(new ApiError(code), nowMs);
      return;
    }

    const found = topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
    const counts = new Map(found.map(({ name, partitions }) => [name, partitions.length]));
    const configured = configureTopology(this.#topology, (topic) => counts.get(topic));
    if (configured instanceof InvalidTopologyError) {
      this.#onFailure(new ApiError(ErrorCode.STREAMS_INVALID_TOPOLOGY, configured.detail), nowMs);
      return;
    }

    const { problem, topicsToCreate, subtopologies } = configured;
    this.#isBusy = false;
    this.#checkAtMs = nowMs + (problem === null ? WATCH_MS : PROBLEM_MS);
    const failure = topicsToCreate.length > 0 ? this.#creationFailure : '';
    this.#status.onStatus(
      problem === null ? [] : [{ statusCode: problem.code, statusDetail: problem.detail + failure }],
      nowMs,
    );
    if (topicsToCreate.length > 0) this.#creation = this.#create(topicsToCreate, controllerId);
    if (problem !== null) return;

    this.subtopologies = [...subtopologies!].map(([id, { subtopology }]) => ({
      id: Number(id),
      inputs: sourcesOf(subtopology).map((topic) => [topic, counts.get(topic)!]),
    }));
  }

  /**
   * Brokers in ZooKeeper mode do not forward CreateTopics, so it goes to the broker that is named as the controller.
   */
  #create(topics: readonly CreatableTopic[], controllerId: number): GroupCall {
    const onResponse = (response: CreateTopicsResponse, nowMs: number): void => {
      const failed = response.topics.find(
        ({ errorCode }) => errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS,
      );
      this.#isBusy = false;
      this.#creationFailure =
        failed === undefined
          ? ''
          : `; cannot create ${failed.name}: ${failed.errorMessage ?? errorName(failed.errorCode)}`;
      if (failed === undefined) this.#checkAtMs = nowMs + CREATED_MS;
    };

    return {
      ...(controllerId < 0 ? { to: 'any' } : { nodeId: controllerId }),
      api: createTopicsApi,
      request: newCreateTopicsRequest({ topics: [...topics], timeoutMs: CREATE_TIMEOUT_MS }),
      onResponse,
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#isBusy = false;
    this.#checkAtMs = nowMs + this.#ports.backoff.delayMs(2);
    this.#status.onFailure(error);
  }
}
