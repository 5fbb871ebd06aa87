/**
 * Consumes one partition for the group member that owns it. Reading starts at the committed offset, and the position is
 * committed from time to time.
 */
import { toBytes } from '@skarab/base';
import { EMPTY_BYTES, ErrorCode, errorName } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { TRANSIENT_ERRORS } from './coordinator-client.ts';
import type { GroupOffsets } from './group-offsets.ts';
import type { Owners } from './owners.ts';
import { PartitionFetcher } from './partition-fetcher.ts';
import type { SimClient } from './sim-client.ts';

const BACKOFF_MS = 200;
const COMMIT_SHARE = 0.3;
const FINAL_COMMITS = 3;

/**
 * Errors that mean that the member is outdated or was removed from the group. Its next heartbeat gets such an error
 * too.
 */
const OUTDATED: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.FENCED_INSTANCE_ID,
]);

export class OwnedPartition {
  readonly #client: SimClient;
  readonly #partition: number;
  readonly #offsets: GroupOffsets;
  readonly #owners: Owners;
  readonly #fetcher: PartitionFetcher;
  #position: number | undefined;
  #committed = 0;
  #isGivenUp = false;
  readonly #running: Promise<void>;

  constructor(
    client: SimClient,
    { topic, partition }: { readonly topic: string; readonly partition: number },
    { offsets, owners }: { readonly offsets: GroupOffsets; readonly owners: Owners },
  ) {
    this.#client = client;
    this.#partition = partition;
    this.#offsets = offsets;
    this.#owners = owners;
    this.#fetcher = new PartitionFetcher(client.cluster, topic, partition);
    this.#running = this.#run().catch((error: unknown) => client.simulation.violation(error));
  }

  /** Stops without a commit. */
  drop(): void {
    this.#isGivenUp = true;
  }

  /** Stops after the request in flight, then tries a few times to commit the position. */
  async giveUp(): Promise<void> {
    this.#isGivenUp = true;
    await this.#running;
    for (let i = 0; i < FINAL_COMMITS && this.#isBehind; i++) await this.#commit();
  }

  get #isBehind(): boolean {
    return this.#position !== undefined && this.#position > this.#committed;
  }

  async #run(): Promise<void> {
    const position = await this.#findPosition();
    if (position === undefined) return;
    this.#position = this.#committed = position;
    while (!this.#isGivenUp) {
      const data = await this.#fetcher.fetch(this.#position);
      if (this.#isGivenUp) return;
      this.#deliver(toBytes(data?.records ?? EMPTY_BYTES));
      if (this.#isBehind && this.#client.simulation.random.next() < COMMIT_SHARE) await this.#commit();
    }
  }

  async #findPosition(): Promise<number | undefined> {
    while (!this.#isGivenUp) {
      const atLeast = this.#owners.committedOf(this.#partition);
      const committed = await this.#offsets.committedOnce(this.#partition);
      if (committed?.errorCode === ErrorCode.NONE) {
        const position = Math.max(0, committed.offset);
        if (!this.#isGivenUp) this.#owners.foundPosition(this.#partition, position, atLeast);
        return position;
      }
      check('OffsetFetch', committed?.errorCode);
      await this.#client.pause(BACKOFF_MS);
    }
    return undefined;
  }

  #deliver(bytes: Uint8Array): void {
    for (const batch of iterateBatches(bytes)) {
      for (const { offset, value } of batch.records()) {
        if (offset < this.#position!) continue;
        this.#owners.deliver(this.#partition, offset, Buffer.from(value!).toString());
        this.#position = offset + 1;
      }
    }
  }

  async #commit(): Promise<void> {
    const position = this.#position!;
    const errorCode = await this.#offsets.commitOnce(this.#partition, position);
    if (errorCode === ErrorCode.NONE) {
      this.#committed = position;
      this.#owners.commit(this.#partition, position);
    } else {
      if (errorCode === undefined) this.#owners.loseCommit(this.#partition, position);
      check('OffsetCommit', errorCode);
      await this.#client.pause(BACKOFF_MS);
    }
  }
}

function check(what: string, errorCode: number | undefined): void {
  if (errorCode === undefined || TRANSIENT_ERRORS.has(errorCode) || OUTDATED.has(errorCode)) return;
  throw new Error(`${what} failed with ${errorName(errorCode)}`);
}
