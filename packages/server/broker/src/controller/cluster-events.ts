/**
 * Logs what happens to the brokers and partitions of the cluster, on the active controller.
 *
 * ```
 *  INFO  broker 2 serves clients
 *  WARN  broker 2 is fenced: it has stopped or sends no heartbeats, and other brokers lead its partitions
 *  INFO  leaders changed partitions="orders-0: 1 to 2; orders-3: 1 to 3 and 120 more"
 * ```
 * Partition changes are collected for a second and logged together, because stopping one broker can change thousands of
 * partitions.
 */
import { type Clock, type Logger, listed, type Timer } from '@skarab/base';
import {
  type BrokerRegistration,
  type ControllerApi,
  LeaderRecoveryState,
  LOST_DIRECTORY,
  type LoaderManifest,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
  NO_LEADER,
  type PartitionRegistration,
  replicaDirectory,
} from '@skarab/metadata';

interface ClusterEventsOptions {
  /** Whether this node is the active controller. */
  readonly isActive: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const COLLECT_MS = 1000;

/** Changes of partitions that are logged together. */
class PartitionChanges {
  readonly lost = new Set<string>();
  readonly unclean: string[] = [];
  /** Partitions whose last known leader has become the leader again, although it did not shut down cleanly. */
  readonly resumed: string[] = [];
  /** Partitions whose last leader had reported its replica as lost. */
  readonly repaired: string[] = [];
  readonly moved: string[] = [];
  readonly shrunk: string[] = [];
  readonly expanded: string[] = [];

  add(name: string, before: PartitionRegistration, after: PartitionRegistration): void {
    if (after.leader === NO_LEADER && before.leader !== NO_LEADER) this.lost.add(name);
    else if (after.leader !== before.leader) {
      this.lost.delete(name);
      const leaders = `${before.leader === NO_LEADER ? 'none' : before.leader} to ${after.leader}`;
      this.#listFor(before, after).push(`${name}: ${leaders}`);
    }
    const left = before.isr.filter((id) => !after.isr.includes(id));
    const joined = after.isr.filter((id) => !before.isr.includes(id));
    if (left.length > 0) this.shrunk.push(`${name}: without ${left.join(', ')}`);
    if (joined.length > 0) this.expanded.push(`${name}: with ${joined.join(', ')}`);
  }

  #listFor(before: PartitionRegistration, after: PartitionRegistration): string[] {
    const { isr, elr, lastKnownElr } = before;
    if (
      before.leader === NO_LEADER &&
      [...isr, ...lastKnownElr].some((id) => replicaDirectory(before, id) === LOST_DIRECTORY)
    )
      return this.repaired;
    // The state RECOVERING alone does not prove that this election was unclean. The state may be left from an earlier
    // election, because it lasts until the next ISR change.
    const isRecovering = after.leaderRecoveryState === LeaderRecoveryState.RECOVERING;
    if (!isRecovering || isr.includes(after.leader) || elr.includes(after.leader)) return this.moved;
    return lastKnownElr.includes(after.leader) ? this.resumed : this.unclean;
  }

  log(logger: Logger): void {
    const report = (level: 'warn' | 'info', partitions: readonly string[], text: string): void => {
      if (partitions.length > 0) logger[level]({ count: partitions.length, partitions: listed(partitions) }, text);
    };

    report(
      'warn',
      [...this.lost],
      'partitions have no leader: clients can neither read nor write them until an in-sync replica returns; see skarab repair',
    );
    report(
      'warn',
      this.unclean,
      'unclean leader elections: the new leaders were not in sync, so acknowledged records may be lost',
    );
    report(
      'warn',
      this.resumed,
      'the last leaders are back after an unclean stop: if their machine failed too, the latest records may be lost',
    );
    report('warn', this.repaired, 'partitions have a leader again after their last leader had lost files');
    report('info', this.moved, 'leaders changed');
    report('info', this.shrunk, 'replicas fell out of sync');
    report('info', this.expanded, 'replicas are in sync again');
  }
}

export class ClusterEvents implements MetadataPublisher {
  readonly name = 'cluster-events';
  readonly #options: ClusterEventsOptions;
  #partitions = new PartitionChanges();
  #timer: Timer | undefined;
  /**
   * The brokers that have requested a controlled shutdown. The metadata alone cannot tell a shutdown from a failure,
   * because a stopping broker that leads no partition is fenced immediately.
   */
  readonly #stopping = new Set<number>();

  constructor(options: ClusterEventsOptions) {
    this.#options = options;
  }

  /** Wraps the controller, so that this logger learns from the heartbeats which brokers are shutting down. */
  withHeartbeats(controller: ControllerApi): ControllerApi {
    return {
      ...controller,
      processBrokerHeartbeat: (context, request) => {
        if (request.wantShutDown) this.#stopping.add(request.brokerId);
        else this.#stopping.delete(request.brokerId);
        return controller.processBrokerHeartbeat(context, request);
      },
    };
  }

  onMetadataUpdate({ image, cluster, topics }: MetadataDelta, _image: MetadataImage, { kind }: LoaderManifest): void {
    // Snapshots are not logged, because they contain the whole state rather than recent changes.
    if (kind === 'snapshot' || !this.#options.isActive()) return;
    for (const [id, broker] of cluster?.changedBrokers ?? []) this.#onBroker(id, image.cluster.brokers.get(id), broker);
    for (const topic of topics?.changedTopics.values() ?? []) {
      for (const [id, after] of topic.partitionChanges) {
        const before = topic.image.partitions[id];
        if (before === undefined) continue;
        this.#partitions.add(`${topic.image.name}-${id}`, before, after);
        this.#timer ??= this.#options.clock.after(COLLECT_MS, () => this.#flush());
      }
    }
  }

  /** Drops the changes that have not been logged yet, because the shutdown of this node has caused them. */
  stop(): void {
    this.#timer?.cancel();
  }

  #flush(): void {
    this.#timer = undefined;
    this.#partitions.log(this.#options.logger);
    this.#partitions = new PartitionChanges();
  }

  #onBroker(id: number, before: BrokerRegistration | undefined, after: BrokerRegistration | null): void {
    const { logger } = this.#options;
    if (after === null) logger.info({}, `broker ${id} has left the cluster`);
    else if (before === undefined || before.epoch !== after.epoch) {
      const addresses = [...after.listeners.values()].map(({ name, host, port }) => `${name}://${host}:${port}`);
      logger.info({ listeners: addresses.join(',') }, `broker ${id} has registered`);
    } else if (after.fenced && !before.fenced) {
      if (this.#stopping.delete(id) || after.inControlledShutdown) logger.info({}, `broker ${id} has shut down`);
      else
        logger.warn(
          {},
          `broker ${id} is fenced: it has stopped or sends no heartbeats, and other brokers lead its partitions`,
        );
    } else if (after.inControlledShutdown && !before.inControlledShutdown)
      logger.info({}, `broker ${id} is shutting down: its leaders move to other brokers`);
    if (after !== null && !after.fenced && (before === undefined || before.fenced))
      logger.info({}, `broker ${id} serves clients`);
  }
}
