/**
 * Deletes a topic and creates another one with the same name, which must not contain records of the first.
 */
import {
  ApiKey,
  type DeleteTopicsResponse,
  ErrorCode,
  errorName,
  type MetadataResponse,
  newDeleteTopicState,
  newDeleteTopicsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import type { RawClient } from '../../../harness/raw-client/raw-client.ts';
import { PartitionLedger } from '../ledger.ts';
import { LoadingProducer } from '../load.ts';
import { createTopics } from '../topics.ts';
import { verifyPartition } from '../verify.ts';
import type { Workload } from './workload.ts';

const TOPIC = 'recreated';

export class RecreatedTopicWorkload implements Workload {
  readonly name = TOPIC;
  /** The records of the current topic; undefined if there is none or its state is unknown. */
  #ledger: PartitionLedger | undefined;
  #isDeleted = false;

  async work(client: RawClient, port: number): Promise<void> {
    // The second topic has fewer records than the first.
    for (const count of [60, 20]) {
      await this.#delete(client);
      this.#isDeleted = false;
      await createTopics(client, [{ name: TOPIC, partitions: 1 }]);
      const ledger = new PartitionLedger(TOPIC, 0, 'none');
      this.#ledger = ledger;
      await new LoadingProducer([ledger], count).run(port, {
        get stopped() {
          return ledger.nextSequence >= count;
        },
      });
    }
  }

  async check(client: RawClient): Promise<void> {
    if (this.#ledger !== undefined) await verifyPartition(client, this.#ledger);
    else if (this.#isDeleted && (await this.#exists(client)))
      throw new Error(`${TOPIC} exists although it was deleted`);
  }

  async #delete(client: RawClient): Promise<void> {
    this.#ledger = undefined;
    const request = newDeleteTopicsRequest({ topics: [newDeleteTopicState({ name: TOPIC })], timeoutMs: 10_000 });
    const { responses } = await client.call<DeleteTopicsResponse>(ApiKey.DELETE_TOPICS, 6, request);
    const { errorCode } = responses[0]!;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      throw new Error(`delete ${TOPIC}: ${errorName(errorCode)}`);
    this.#isDeleted = true;
  }

  async #exists(client: RawClient): Promise<boolean> {
    const topics = [newMetadataRequestTopic({ name: TOPIC })];
    const request = newMetadataRequest({ topics, allowAutoTopicCreation: false });
    const response = await client.call<MetadataResponse>(ApiKey.METADATA, 12, request);
    return response.topics[0]!.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
