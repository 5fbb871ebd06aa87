/** A share group member that uses the share consumer of @skarab/client. It accepts most records and releases some. */
import { type ShareConsumer, text } from '@skarab/client';
import type { Simulation } from '../cluster/simulation.ts';
import { RunningClient } from './running-client.ts';
import type { ShareDeliveryTracker } from './share-delivery-tracker.ts';
import type { ShareMemberOptions } from './share-member.ts';

const RELEASE_SHARE = 0.15;
const WORK_SHARE = 0.1;
const MAX_WORK_MS = 200;
/**
 * A record that has been delivered this many times is always accepted. Otherwise it could reach
 * `share.delivery.count.limit` and never be delivered again.
 */
const MANY_DELIVERIES = 4;

export class ApplicationShareMember extends RunningClient {
  readonly #consumer: ShareConsumer<Buffer, string>;
  readonly #tracker: ShareDeliveryTracker;
  readonly #stop = new AbortController();

  constructor(simulation: Simulation, process: number, { groupId, topic, tracker }: ShareMemberOptions) {
    super(simulation, process);
    this.#tracker = tracker;
    const options = { groupId, topics: topic, value: text, maxPollRecords: 20, signal: this.#stop.signal };
    this.#consumer = this.client.kafka().shareConsumer(options);
  }

  override stop(): Promise<void> {
    this.#stop.abort();
    return super.stop();
  }

  protected async run(): Promise<void> {
    const { random, clock } = this.simulation;
    for await (const record of this.#consumer) {
      const { partition, offset, value, deliveryCount } = record;
      this.#tracker.deliver(partition, offset, value!, clock.monotonicMs());
      if (random.next() < WORK_SHARE) await this.client.pause(random.int(MAX_WORK_MS));
      if (deliveryCount < MANY_DELIVERIES && random.next() < RELEASE_SHARE) record.release();
      // Track the acceptance as sent but not as acknowledged, because the client does not report whether the broker
      // received it.
      else this.#tracker.send(partition, offset);
    }
  }

  protected override async finish(): Promise<void> {
    await this.#consumer.close();
  }
}
