/** A producer of numbered records, and a consumer group of each protocol whose members come and go. */
import { type Consumer, type Kafka, text } from '@skarab/client';
import { simulateDelay } from '../../../harness/delays.ts';
import { until } from '../../../harness/eventually.ts';
import { ReceivedRecords } from './received-records.ts';

export const TOPIC = 'soak';
export const PARTITIONS = 6;
const MEMBERS = 3;
const PROTOCOLS = ['consumer', 'classic'] as const;
const RECORDS_PER_TURN = 20;
const TURN_MS = 100;

interface Member {
  readonly consumer: Consumer<Buffer, string>;
  readonly ended: Promise<void>;
}

interface Group {
  readonly protocol: (typeof PROTOCOLS)[number];
  readonly members: Member[];
  readonly received: ReceivedRecords;
}

export class ChangingGroups {
  readonly #kafka: Kafka;
  readonly #groups = PROTOCOLS.map((protocol): Group => ({ protocol, members: [], received: new ReceivedRecords() }));
  readonly #ends: number[] = Array.from({ length: PARTITIONS }, () => 0);
  readonly #findings: string[] = [];
  #changes = 0;

  constructor(kafka: Kafka) {
    this.#kafka = kafka;
    for (const group of this.#groups) for (let i = 0; i < MEMBERS; i++) this.#join(group);
  }

  /** Writes until the time `endMs`. The values are padded to `valueSize` bytes. */
  async write(endMs: number, valueSize = 0): Promise<void> {
    await using producer = this.#kafka.producer();
    for (let i = 0; Date.now() < endMs; await simulateDelay(TURN_MS))
      for (let left = RECORDS_PER_TURN; left > 0; left--, i++) {
        const partition = i % PARTITIONS;
        const number = this.#ends[partition]!;
        producer.write({ topic: TOPIC, partition, value: String(number).padEnd(valueSize) });
        this.#ends[partition] = number + 1;
      }
    await producer.flush();
  }

  async replaceMember(): Promise<void> {
    const group = this.#groups[this.#changes++ % this.#groups.length]!;
    this.#join(group);
    await this.#leave(group.members.shift()!);
  }

  /** Lets the groups catch up, closes their members, and resolves with what was wrong. */
  async end(say: (line: string) => void): Promise<string[]> {
    // The groups that are incomplete after the timeout are reported below.
    await until(() => this.#groups.every(({ received }) => received.isComplete(this.#ends))).catch(() => {});
    for (const { protocol, members, received } of this.#groups) {
      await Promise.all(members.map((member) => this.#leave(member)));
      this.#findings.push(...received.gaps.map((gap) => `group ${protocol}: ${gap}`));
      if (!received.isComplete(this.#ends)) this.#findings.push(`group ${protocol} has not processed all records`);
      say(`group ${protocol}: ${received.repeated} records repeated`);
    }

    say(`${this.#ends.reduce((sum, end) => sum + end, 0)} records, ${this.#changes} changes of members`);
    return this.#findings;
  }

  #join({ protocol, members, received }: Group): void {
    const consumer = this.#kafka.consumer({
      groupId: `${TOPIC}-${protocol}`,
      groupProtocol: protocol,
      topics: TOPIC,
      value: text,
      autoOffsetReset: 'earliest',
      autoCommitIntervalMs: 1000,
    });
    const consume = async (): Promise<void> => {
      for await (const { partition, value } of consumer) received.take(partition, Number(value));
    };
    const ended = consume().catch((error: unknown) => void this.#findings.push(`group ${protocol}: ${String(error)}`));
    members.push({ consumer, ended });
  }

  async #leave({ consumer, ended }: Member): Promise<void> {
    await consumer.close();
    await ended;
  }
}
