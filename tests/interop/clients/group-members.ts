/**
 * Runs members of consumer groups with @skarab/client: group-members.ts BOOTSTRAP TOPIC.
 *
 * It reads the same commands and prints the same events as ../jvm-tools/java/GroupMembers.java.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClientError, type Consumer, Kafka, text } from '@skarab/client';

const COMMIT_INTERVAL_MS = 200;
/** How often a member looks for a new generation. */
const LOOK_INTERVAL_MS = 50;
/** The group does not accept commits of this member now. */
const REFUSALS: ReadonlySet<string> = new Set([
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'REBALANCE_IN_PROGRESS',
  'STALE_MEMBER_EPOCH',
  'FENCED_MEMBER_EPOCH',
  'FENCED_INSTANCE_ID',
]);
/** The group has removed this member, whose partitions may have another owner. */
const REMOVALS: ReadonlySet<string> = new Set(['ILLEGAL_GENERATION', 'UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH']);
const FENCED: ReadonlySet<string> = new Set(['FENCED_INSTANCE_ID', 'UNRELEASED_INSTANCE_ID']);

type Partitions = readonly { readonly partition: number }[];

class Member {
  stallsUntilMs = 0;
  readonly #group: string;
  readonly #name: string;
  readonly #topic: string;
  readonly #leaving = new AbortController();
  readonly #consumer: Consumer<Buffer, string>;
  /** The next offset of each partition, and the last one that was committed. */
  readonly #positions = new Map<number, number>();
  readonly #committed = new Map<number, number>();
  #commits: Promise<void> = Promise.resolve();
  #generation = -1;
  #isRemoved = false;

  constructor(bootstrap: string, topic: string, [group, name, ...settings]: readonly string[]) {
    this.#group = group!;
    this.#name = name!;
    this.#topic = topic;

    const kafka = Kafka.fromProperties({
      'bootstrap.servers': bootstrap,
      'group.id': group!,
      'client.id': name!,
      'enable.auto.commit': 'false',
      'auto.offset.reset': 'earliest',
      'max.poll.records': '100',
      // How long the consumer protocol refuses a second member with the same instance ID until that counts as an error.
      'session.timeout.ms': '6000',
      ...Object.fromEntries(settings.map((setting) => setting.split('=') as [string, string])),
    });

    this.#consumer = kafka.consumer({
      topics: topic,
      value: text,
      signal: this.#leaving.signal,
      onAssigned: (partitions) => {
        this.#isRemoved = false;
        this.#tellPartitions('assigned', partitions);
      },
      onRevoked: async (partitions) => {
        await this.#commit(partitions.map(({ partition }) => partition));
        this.#forget(partitions);
        this.#tellPartitions(this.#isRemoved ? 'lost' : 'revoked', partitions);
      },
      onLost: (partitions) => {
        this.#forget(partitions);
        this.#tellPartitions('lost', partitions);
      },
    });
  }

  leave(): void {
    this.#leaving.abort();
  }

  async run(): Promise<void> {
    const looking = setInterval(() => this.#lookForGeneration(), LOOK_INTERVAL_MS);
    const committing = setInterval(() => {
      this.#commit([...this.#positions.keys()]).catch((error: unknown) => this.#tell('failed', String(error)));
    }, COMMIT_INTERVAL_MS);

    const stop = (): void => {
      clearInterval(looking);
      clearInterval(committing);
    };

    try {
      await this.#consume();
      stop();
      await this.#consumer.close();
      this.#tell('left', '');
    } catch (error) {
      stop();
      const isFenced = error instanceof ClientError && FENCED.has(error.code);
      this.#tell(isFenced ? 'fenced' : 'failed', String(error).replaceAll('\n', ' '));
      await this.#consumer.close();
    }
  }

  async #consume(): Promise<void> {
    for await (const batch of this.#consumer.batches()) {
      for (const { offset, value } of batch)
        if (value !== `${batch.partition}-${offset}`) throw new Error(`${batch.partition}-${offset} is ${value}`);
      this.#positions.set(batch.partition, batch.lastOffset + 1);
      this.#tell('delivered', `${batch.partition} ${batch.firstOffset} ${batch.lastOffset + 1}`);
      if (this.stallsUntilMs <= Date.now()) continue;
      await sleep(this.stallsUntilMs - Date.now());
      this.#tell('awoke', '');
    }
  }

  #lookForGeneration(): void {
    const generation = this.#consumer.groupMetadata?.generationId ?? -1;
    if (generation > 0 && generation !== this.#generation) this.#tell('generation', String(generation));
    this.#generation = generation;
  }

  /** Commits one after the other, so that no partition is committed after it was reported as revoked. */
  #commit(partitions: readonly number[]): Promise<void> {
    this.#commits = this.#commits.then(() => this.#commitNow(partitions));
    return this.#commits;
  }

  async #commitNow(partitions: readonly number[]): Promise<void> {
    const offsets = partitions.flatMap((partition) => {
      const offset = this.#positions.get(partition);
      return offset === undefined || offset === this.#committed.get(partition)
        ? []
        : [{ topic: this.#topic, partition, offset, leaderEpoch: -1 }];
    });
    if (offsets.length === 0) return;

    try {
      await this.#consumer.commit(offsets);
    } catch (error) {
      if (!(error instanceof ClientError && REFUSALS.has(error.code))) throw error;
      this.#isRemoved ||= REMOVALS.has(error.code);
      return;
    }

    for (const { partition, offset } of offsets) {
      if (!this.#positions.has(partition)) continue;
      this.#committed.set(partition, offset);
      this.#tell('committed', `${partition} ${offset}`);
    }
  }

  #forget(partitions: Partitions): void {
    for (const { partition } of partitions) {
      this.#positions.delete(partition);
      this.#committed.delete(partition);
    }
  }

  #tellPartitions(what: string, partitions: Partitions): void {
    if (partitions.length > 0) this.#tell(what, partitions.map(({ partition }) => partition).join(' '));
  }

  #tell(what: string, rest: string): void {
    process.stdout.write(`${what} ${this.#group} ${this.#name} ${Date.now()} ${rest}\n`);
  }
}

const [bootstrap, topic] = process.argv.slice(2) as [string, string];
const members = new Map<string, Member>();
const commands = createInterface({ input: process.stdin });
process.stdout.write('ready\n');
for await (const line of commands) {
  const [command, ...words] = line.split(' ');
  if (command === 'join') {
    const member = new Member(bootstrap, topic, words);
    members.set(words[1]!, member);
    void member.run();
  } else if (command === 'stall') members.get(words[0]!)!.stallsUntilMs = Date.now() + Number(words[1]);
  else {
    members.get(words[0]!)!.leave();
    members.delete(words[0]!);
  }
}
for (const member of members.values()) member.leave();
