/**
 * Watches the group offsets that a replicator commits in the target cluster. They must never skip a record that the
 * group has not read, and must never decrease.
 */
import assert from 'node:assert/strict';
import { ClientError } from '@skarab/client';
import type { CommittedRecord } from '../clients/committed-records.ts';
import { RunningClient } from '../clients/running-client.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { Fleet } from './fleet.ts';
import { EVENTS_GROUP, type SourceApplications } from './source-applications.ts';

const WATCHER = 196;
const INTERVAL_MS = 200;

interface Translation {
  readonly partition: number;
  /** The committed offset in the target cluster. */
  readonly downstreamOffset: number;
  /** How far the group had read in the source cluster when the target offset was first seen. */
  readonly upstreamOffset: number;
}

export class Translations extends RunningClient {
  /** The latest committed offset of each partition in the target cluster. */
  readonly latest = new Map<number, number>();
  readonly #seen: Translation[] = [];
  readonly #applications: SourceApplications;
  readonly #fleet: Pick<Fleet, 'lateUntilMs'>;

  constructor(simulation: Simulation, applications: SourceApplications, fleet: Pick<Fleet, 'lateUntilMs'>) {
    super(simulation, WATCHER);
    this.#applications = applications;
    this.#fleet = fleet;
  }

  /**
   * Checks all offsets that were seen. `sources` and `copies` hold the committed records of each partition in the two
   * clusters.
   *
   * @throws AssertionError
   */
  check(sources: readonly CommittedRecord[][], copies: readonly CommittedRecord[][]): void {
    for (const { partition, downstreamOffset, upstreamOffset } of this.#seen) {
      const ahead = new Set(
        copies[partition]!.flatMap(({ offset, value }) => (offset >= downstreamOffset ? [value] : [])),
      );
      const passed = sources[partition]!.find(({ offset, value }) => offset >= upstreamOffset && !ahead.has(value));
      assert.ok(
        passed === undefined,
        `offset ${upstreamOffset} of partition ${partition} became ${downstreamOffset}, which passes the unread record at ${passed?.offset}`,
      );
    }
  }

  protected async run(): Promise<void> {
    const { clock } = this.simulation;
    await using admin = this.client.kafka().admin();
    for (let lastMs = 0; !this.isStopped; await this.client.pause(INTERVAL_MS)) {
      const sentMs = clock.monotonicMs();
      const listed = await admin.listGroupOffsets(EVENTS_GROUP).catch((error: unknown) => {
        if (!(error instanceof ClientError)) throw error;
      });
      if (listed === undefined) continue;
      // Allow the offset to decrease while a superseded process may still commit, because Kafka cannot reject such a
      // commit. It only makes the group read records again.
      const mayGoBack = lastMs < this.#fleet.lateUntilMs;
      for (const { partition, offset } of listed.offsets) this.#see(partition, offset, mayGoBack);
      lastMs = sentMs;
    }
  }

  #see(partition: number, downstreamOffset: number, mayGoBack: boolean): void {
    const before = this.latest.get(partition) ?? -1;
    assert.ok(
      downstreamOffset >= before || mayGoBack,
      `the translated offset of partition ${partition} went back from ${before} to ${downstreamOffset}`,
    );
    if (downstreamOffset !== before)
      this.#seen.push({ partition, downstreamOffset, upstreamOffset: this.#applications.positions[partition]! });
    this.latest.set(partition, downstreamOffset);
  }
}
