/**
 * A simulated external system that a sink connector writes to. It loses unflushed records when a task ends or the
 * system crashes.
 *
 * To store each record exactly once, it keeps the offsets together with the records, and fences the former writer of a
 * partition.
 */
import { sleep } from '@skarab/base';
import {
  defineSink,
  type PartitionOffset,
  type PluginSettings,
  RetriableError,
  type SinkConnector,
  type SinkTask,
  type SinkTaskContext,
} from '@skarab/connector';
import type { CommittedRecord } from '../clients/committed-records.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { SimProcess } from '../world/sim-process.ts';
import { ROWS_PARTITIONS, ROWS_TOPIC } from './database.ts';
import type { RunningJobs } from './running-jobs.ts';

export const SINK_CLASS = 'sim.TargetSink';

const MAX_LATENCY_MS = 20;

/**
 * The records that a task has written to one partition since its last flush. They are lost if the partition's epoch
 * changes.
 */
interface Session {
  readonly epoch: number;
  readonly records: CommittedRecord[];
}

export class Target {
  /** The durable records of each partition, in the order of their arrival. */
  readonly records: readonly CommittedRecord[][] = Array.from({ length: ROWS_PARTITIONS }, () => []);
  readonly #epochs = this.records.map(() => 0);
  readonly #simulation: Simulation;
  readonly #isExactlyOnce: boolean;
  #downUntilMs = 0;

  constructor(simulation: Simulation, isExactlyOnce: boolean) {
    this.#simulation = simulation;
    this.#isExactlyOnce = isExactlyOnce;
  }

  crash(downMs: number): void {
    for (const partition of this.#epochs.keys()) this.#epochs[partition]!++;
    this.#downUntilMs = this.#simulation.clock.monotonicMs() + downMs;
  }

  /** Returns the plugin for one process. */
  plugin(process: SimProcess, jobs: RunningJobs): SinkConnector {
    return defineSink({
      className: SINK_CLASS,
      settings: {},
      tasks: (context, count) => jobs.tasks(process, context, count),
      start: (context) => ({ ...this.#connect(process, context), close: jobs.add(process, context) }),
    });
  }

  /**
   * Returns a sink task. Each of its methods first waits for a timer, which never fires in a dead process. So a dead
   * process changes nothing.
   */
  #connect(process: SimProcess, { clock, random }: SinkTaskContext<PluginSettings>): SinkTask {
    const sessions = new Map<number, Session>();
    const travel = (): Promise<void> => sleep(clock, random.int(MAX_LATENCY_MS));
    const reach = async (): Promise<void> => {
      await travel();
      if (clock.monotonicMs() < this.#downUntilMs) throw new RetriableError('the target is unavailable');
    };

    return {
      onAssigned: async (partitions) => {
        await travel();
        return partitions.flatMap(({ topic, partition }) => {
          if (this.#isExactlyOnce) this.#epochs[partition]!++;
          sessions.set(partition, { epoch: this.#epochs[partition]!, records: [] });
          const offset = (this.records[partition]!.at(-1)?.offset ?? -1) + 1;
          return this.#isExactlyOnce ? [{ topic, partition, offset }] : [];
        });
      },
      put: async (records) => {
        await reach();
        for (const { origin, value } of records)
          sessions.get(origin.partition)!.records.push({ offset: origin.offset, value: String(value) });
      },
      flush: async (offsets, isLast) => {
        process.takeStep({ change: 'a flush', isDone: false });
        await reach();
        const durable = offsets.map((place) =>
          this.#flush(place, sessions.get(place.partition)!, isLast ? 0 : random.int(3)),
        );
        process.takeStep({ change: 'a flush', isDone: true });
        await reach();
        return durable;
      },
      onRevoked: (partitions) => {
        for (const { partition } of partitions) sessions.delete(partition);
      },
    };
  }

  /** Makes all records durable except the last `kept` ones, and returns the offset that has been flushed. */
  #flush({ partition, offset }: PartitionOffset, { epoch, records }: Session, kept: number): PartitionOffset {
    if (epoch !== this.#epochs[partition]) throw new RetriableError('the target has lost the session');
    this.records[partition]!.push(...records.splice(0, Math.max(0, records.length - kept)));
    return { topic: ROWS_TOPIC, partition, offset: records[0]?.offset ?? offset };
  }
}
