/**
 * Decides on DeleteTopics. A request names topics by name or by ID, and may name each topic at most once.
 *
 * Topics that the client may not describe are treated like missing topics. The results are shuffled, so that their
 * order does not reveal which topics exist.
 * Source: kafka.server.ControllerApis, org.apache.kafka.controller.ReplicationControlManager (deleteTopics); KIP-516,
 * KIP-599.
 */
import { type Random, type Uuid, ZERO_UUID } from '@skarab/base';
import {
  type DeletableTopicResult,
  type DeleteTopicsRequest,
  type DeleteTopicsResponse,
  ErrorCode,
  newDeletableTopicResult,
  newDeleteTopicsResponse,
  newRemoveTopicRecord,
} from '@skarab/protocol';
import type { TopicImage } from '../image/topics-image.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import { shuffle } from '../shuffle.ts';
import type { ControllerState } from './controller-state.ts';
import { type Decision, decideAtomically, type ErrorValue, failure, reject, standardFailure } from './decision.ts';
import { reasonToKeepRecords } from './remote-metadata-guard.ts';
import type { ControllerRequestContext, DeleteTopicsAccess } from './request-context.ts';

/** First version of DeleteTopics with the error TOPIC_DELETION_DISABLED. */
const DELETION_DISABLED_VERSION = 3;

/** Decider of DeleteTopics. */
export class TopicDeletion {
  readonly #state: ControllerState;
  readonly #random: Random;
  readonly #isEnabled: boolean;

  /** `isEnabled` is `delete.topic.enable` of the node. */
  constructor(state: ControllerState, random: Random, isEnabled: boolean) {
    this.#state = state;
    this.#random = random;
    this.#isEnabled = isEnabled;
  }

  /** Deletes topics. Each topic of the request succeeds or fails on its own. */
  deleteTopics(
    context: ControllerRequestContext,
    request: DeleteTopicsRequest,
    access: DeleteTopicsAccess,
  ): Decision<DeleteTopicsResponse> {
    if (!this.#isEnabled) {
      return context.requestVersion < DELETION_DISABLED_VERSION
        ? reject(ErrorCode.INVALID_REQUEST, 'This version does not support topic deletion.')
        : reject(ErrorCode.TOPIC_DELETION_DISABLED);
    }

    const results: DeletableTopicResult[] = [];
    const records: MetadataRecord[] = [];

    for (const topic of this.#resolve(request, access, results)) {
      const reason = reasonToKeepRecords(this.#state.image, topic.name);
      if (reason !== null) {
        results.push(result(topic.name, topic.id, failure(ErrorCode.POLICY_VIOLATION, reason)));
        continue;
      }
      const throttleMs = context.chargePartitionMutations?.(topic.partitions.length) ?? null;
      const error = failure(throttleMs === null ? ErrorCode.NONE : ErrorCode.THROTTLING_QUOTA_EXCEEDED);
      if (throttleMs === null) {
        records.push({ type: 'RemoveTopicRecord', version: 0, data: newRemoveTopicRecord({ topicId: topic.id }) });
      }
      results.push(result(topic.name, topic.id, error));
    }

    shuffle(results, this.#random);
    return decideAtomically(records, newDeleteTopicsResponse({ responses: results }));
  }

  /** Returns the topics to delete. For each requested topic that cannot be deleted, adds an error result. */
  #resolve(
    request: DeleteTopicsRequest,
    access: DeleteTopicsAccess,
    results: DeletableTopicResult[],
  ): Iterable<TopicImage> {
    const { names, ids } = collect(request, results);
    const { topics } = this.#state.image;
    const found = new Map<Uuid, TopicImage>();

    for (const id of ids) {
      const topic = topics.byId.get(id);
      if (topic === undefined) results.push(result(null, id, standardFailure(ErrorCode.UNKNOWN_TOPIC_ID)));
      else if (access.mayDelete(topic.name)) found.set(id, topic);
      else {
        const name = access.mayDescribe(topic.name) ? topic.name : null;
        results.push(result(name, id, standardFailure(ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
      }
    }

    for (const name of names) {
      const topic = topics.byName.get(name);
      if (!access.mayDescribe(name)) {
        results.push(result(name, ZERO_UUID, standardFailure(ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
      } else if (topic === undefined) {
        results.push(result(name, ZERO_UUID, standardFailure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)));
      } else if (!access.mayDelete(name)) {
        results.push(result(name, ZERO_UUID, standardFailure(ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
      } else if (found.has(topic.id)) {
        found.delete(topic.id);
        results.push(invalid(name, topic.id, 'The provided topic name maps to an ID that was already supplied.'));
      } else found.set(topic.id, topic);
    }

    return found.values();
  }
}

/**
 * Returns the topic names and IDs that occur exactly once in the request. Adds an error result for each invalid entry.
 */
function collect(
  request: DeleteTopicsRequest,
  results: DeletableTopicResult[],
): { readonly names: Iterable<string>; readonly ids: Iterable<Uuid> } {
  const names = new DuplicateDetector();
  const ids = new DuplicateDetector();
  for (const name of request.topicNames) names.add(name);
  for (const { name, topicId } of request.topics) {
    if (name !== null && topicId !== ZERO_UUID) {
      results.push(invalid(name, topicId, 'You may not specify both topic name and topic id.'));
    } else if (name !== null) names.add(name);
    else if (topicId !== ZERO_UUID) ids.add(topicId);
    else results.push(invalid(null, ZERO_UUID, 'Neither topic name nor id were specified.'));
  }
  for (const name of names.repeated) results.push(invalid(name, ZERO_UUID, 'Duplicate topic name.'));
  for (const id of ids.repeated) results.push(invalid(null, id, 'Duplicate topic id.'));
  return { names: names.single, ids: ids.single };
}

/** Tracks which strings have occurred once, and which more often. */
class DuplicateDetector {
  readonly single = new Set<string>();
  readonly repeated = new Set<string>();

  add(text: string): void {
    if (this.repeated.has(text)) return;
    if (!this.single.delete(text)) this.single.add(text);
    else this.repeated.add(text);
  }
}

function invalid(name: string | null, topicId: Uuid, message: string): DeletableTopicResult {
  return result(name, topicId, failure(ErrorCode.INVALID_REQUEST, message));
}

function result(name: string | null, topicId: Uuid, error: ErrorValue): DeletableTopicResult {
  return newDeletableTopicResult({ name, topicId, errorCode: error.code, errorMessage: error.message });
}
