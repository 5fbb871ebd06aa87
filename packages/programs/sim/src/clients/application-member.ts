/** A group member that uses the consumer of @skarab/client. */
import { type Consumer, text } from '@skarab/client';
import type { Simulation } from '../cluster/simulation.ts';
import type { MemberOptions } from './member.ts';
import type { Owner, Owners } from './owners.ts';
import { RunningClient } from './running-client.ts';

/** The request timeout is long enough that the coordinator can end a session before the client notices. */
const REQUEST_TIMEOUT_MS = 2000;
const REBALANCE_TIMEOUT_MS = 20_000;
const MAX_WORK_MS = 50;
const WORK_SHARE = 0.05;
const CHECK_INTERVAL_MS = 3000;

export class ApplicationMember extends RunningClient implements Owner {
  readonly name: string;
  readonly instanceId = null;
  readonly #consumer: Consumer<Buffer, string>;
  readonly #owners: Owners;
  readonly #stop = new AbortController();
  readonly #owned = new Set<number>();
  #isDead = false;

  constructor(simulation: Simulation, process: number, { groupId, topic, sessionTimeoutMs, owners }: MemberOptions) {
    super(simulation, process);
    this.name = `application ${process}`;
    this.#owners = owners;

    this.#consumer = this.client.kafka().consumer({
      groupId,
      topics: topic,
      value: text,
      autoOffsetReset: 'earliest',
      groupProtocol: 'consumer',
      signal: this.#stop.signal,
      autoCommitIntervalMs: 1000,
      sessionTimeoutMs: sessionTimeoutMs - REQUEST_TIMEOUT_MS,
      maxPollIntervalMs: REBALANCE_TIMEOUT_MS,
      onAssigned: (those) => {
        for (const { partition } of those) {
          owners.take(partition, this);
          this.#owned.add(partition);
        }
      },
      onRevoked: (those) => this.#giveUp(those),
      onLost: (those) => this.#giveUp(those),
    });
  }

  get owned(): readonly number[] {
    return [...this.#owned];
  }

  get memberEpoch(): number {
    return this.#consumer.groupMetadata?.generationId ?? -1;
  }

  /**
   * Unlike the other members, this one needs no session deadline. The client itself reports its partitions as lost if
   * it gets no response for a session timeout.
   */
  isOwnerAt(): boolean {
    return !this.#isDead && !this.#consumer.stalls().some(({ what }) => what === 'heartbeat');
  }

  override kill(): void {
    this.#isDead = true;
    super.kill();
  }

  leave(): Promise<void> {
    this.#stop.abort();
    return this.stop();
  }

  protected async run(): Promise<void> {
    const { random } = this.simulation;
    this.#watchCommits().catch((error: unknown) => this.simulation.violation(error));
    for await (const { partition, offset, value } of this.#consumer) {
      this.#owners.deliver(partition, offset, value!);
      if (random.next() < WORK_SHARE) await this.client.pause(random.int(MAX_WORK_MS));
    }
  }

  protected override async finish(): Promise<void> {
    await this.#consumer.close();
  }

  async #watchCommits(): Promise<void> {
    while (!this.isStopped) {
      await this.client.pause(CHECK_INTERVAL_MS);
      const offsets = await this.#consumer.committed().catch(() => []);
      for (const { partition, offset } of offsets) this.#owners.commit(partition, offset);
    }
  }

  #giveUp(partitions: readonly { readonly partition: number }[]): void {
    for (const { partition } of partitions) {
      this.#owners.giveUp(partition, this);
      this.#owned.delete(partition);
    }
  }
}
