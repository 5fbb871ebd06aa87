/** A process that writes to one partition with several requests in flight. It uses the producer of @skarab/client. */
import type { Producer as KafkaProducer } from '@skarab/client';
import type { AcknowledgedRecord } from '../cluster/acknowledged-record.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { Writer } from './producer.ts';
import { RunningClient } from './running-client.ts';

/** A delivery timeout that is longer than any fault lasts, so that every record is written in the end. */
const DELIVERY_TIMEOUT_MS = 3_600_000;
const MAX_PAUSE_MS = 40;
const MAX_BURST = 5;

export class PipelinedProducer extends RunningClient implements Writer {
  readonly acknowledged: AcknowledgedRecord[] = [];
  readonly topic: string;
  readonly partition: number;
  readonly #producer: KafkaProducer;
  #sequence = 0;

  constructor(simulation: Simulation, process: number, topic: string, partition: number) {
    super(simulation, process);
    this.topic = topic;
    this.partition = partition;
    const timeouts = { deliveryTimeoutMs: DELIVERY_TIMEOUT_MS, maxBlockMs: DELIVERY_TIMEOUT_MS };
    // Use small batches, so that several are in flight.
    this.#producer = this.client.kafka().producer({ ...timeouts, batchSize: 200, lingerMs: simulation.random.int(10) });
  }

  protected async run(): Promise<void> {
    const { random } = this.simulation;
    while (!this.isStopped) {
      for (let i = random.int(MAX_BURST); i >= 0; i--) this.#send();
      await this.client.pause(random.int(MAX_PAUSE_MS));
    }
  }

  protected override async finish(): Promise<void> {
    await this.#producer.close();
    this.acknowledged.sort((a, b) => a.offset - b.offset);
  }

  #send(): void {
    const { topic, partition } = this;
    const value = `${topic}-${partition}-${this.#sequence++}`;
    const sentMs = this.simulation.clock.nowMs();
    this.#producer.send({ topic, partition, value }).then(
      ({ offset }) => this.acknowledged.push({ key: null, value, offset, sentMs }),
      (error: unknown) => this.simulation.violation(error),
    );
  }
}
