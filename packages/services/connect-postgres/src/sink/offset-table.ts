/**
 * The table in which the sink stores its position in each partition. It makes the sink exactly-once, and fences
 * zombies.
 *
 * Each transaction first moves the position from the value that its task knows to the end of its batch, and aborts if
 * the table has another value. So a batch takes effect only if it is the very next one. For example:
 *
 * 1. Task A sends the offsets 100 to 149, and freezes before its commit.
 * 2. Task B gets the partition. It ends A's transaction, finds the position 100, and writes up to 199.
 * 3. A wakes up, and retries. It cannot move the position from 100, so its older rows overwrite nothing.
 *
 * A standby that lacks the last transactions also lacks their positions. After a failover, the task therefore reads
 * those records again.
 */
import { checkVersionPrefix } from '@skarab/base';
import type { PartitionOffset, TopicPartition } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { quoteLiteral } from '../connection/sql.ts';
import { OFFSETS_TABLE } from '../core/offsets-table-name.ts';
import { assertCount } from './core/assertion.ts';
import type { StoredPosition } from './core/positions.ts';

export const CREATE_OFFSETS_TABLE = `create table if not exists ${OFFSETS_TABLE} (connector text, cluster_id text, topic text, partition int, topic_id text, leader_epoch int, next_offset bigint, source_lsn bigint, last_offset bigint, last_timestamp bigint, last_table regclass, dropped_at bigint, primary key (connector, cluster_id, topic, partition))`;
/** The message of the assertion that fails in a fenced transaction. */
export const FENCED = 'The stored position has changed';

const IS_DROPPED = 'last_table is not null and not exists (select from pg_class where oid = last_table)';

const literal = (value: string | number | bigint | undefined): string =>
  value === undefined ? 'null' : quoteLiteral(String(value));

export class OffsetTable {
  readonly #connection: Connection;
  /** The literals for the columns `connector` and `cluster_id`. */
  readonly #owner: string;

  constructor(connection: Connection, connector: string, clusterId: string) {
    this.#connection = connection;
    this.#owner = `${literal(connector)}, ${literal(clusterId)}`;
  }

  /**
   * Creates the table if it is missing, and checks that the user may change it.
   *
   * @throws the errors of `Connection`.
   */
  async prepare(): Promise<void> {
    if (!(await exists(this.#connection)))
      await this.#connection.query(
        `select pg_advisory_xact_lock(hashtextextended('${OFFSETS_TABLE}', 0)); ${CREATE_OFFSETS_TABLE}`,
      );
    await this.#connection.query(
      `insert into ${OFFSETS_TABLE} (topic) select '' where false; update ${OFFSETS_TABLE} set topic = topic where false`,
    );
  }

  /**
   * Takes over partitions from their previous task. It ends a transaction that this task has left open, and forgets a
   * position whose table has been dropped, so that the table can be filled again.
   */
  async claim(partitions: readonly TopicPartition[]): Promise<void> {
    const rows = this.#rowsOf(partitions);
    await this.#connection.query(
      `select pg_terminate_backend(pid) from pg_stat_activity, ${OFFSETS_TABLE} o where ${rows} and backend_xid = o.xmax and usename = session_user;
      update ${OFFSETS_TABLE} set dropped_at = next_offset, next_offset = null, last_table = null where ${rows} and ${IS_DROPPED}`,
    );
  }

  /** Returns the partitions whose position is older than one that the connector has stored for another cluster. */
  async superseded(partitions: readonly TopicPartition[]): Promise<TopicPartition[]> {
    const rows = await this.#connection.query(
      `select topic, partition from ${OFFSETS_TABLE} own where ${this.#rowsOf(partitions)} and exists (select from ${OFFSETS_TABLE}
        where connector = own.connector and cluster_id <> own.cluster_id and next_offset is not null and age(xmin) between 0 and age(own.xmin))`,
    );
    return rows.map(([topic, partition]) => ({ topic: topic!, partition: Number(partition) }));
  }

  /** Whether a record follows those that were written to a table that has since been dropped. */
  async followsDropped(origin: PartitionOffset): Promise<boolean> {
    const end = `case when ${IS_DROPPED} then next_offset else dropped_at end`;
    const sql = `select from ${OFFSETS_TABLE} where ${this.#rowsOf([origin])} and ${end} <= ${origin.offset}`;
    return (await this.#connection.query(sql)).length > 0;
  }

  /** Returns the stored positions, after any transaction that is changing them. Partitions without one are left out. */
  async read(partitions: readonly TopicPartition[]): Promise<StoredPosition[]> {
    const rows = await this.#connection.query(
      `insert into ${OFFSETS_TABLE} (connector, cluster_id, topic, partition) values ${partitions.map((one) => this.#keyOf(one))} on conflict do nothing;
      select topic, partition, next_offset, topic_id, leader_epoch, source_lsn, last_offset, last_timestamp from ${OFFSETS_TABLE} where ${this.#rowsOf(partitions)} and next_offset is not null for share`,
    );
    return rows.map(([topic, partition, offset, topicId, leaderEpoch, sourceLsn, lastOffset, lastTimestamp]) => ({
      topic: topic!,
      partition: Number(partition),
      offset: Number(offset),
      ...(topicId != null && { topicId }),
      ...(leaderEpoch != null && { leaderEpoch: Number(leaderEpoch) }),
      ...(sourceLsn != null && { sourceLsn: BigInt(sourceLsn) }),
      ...(lastOffset != null && { lastRecord: { offset: Number(lastOffset), timestamp: Number(lastTimestamp) } }),
    }));
  }

  /** Returns the statement that moves a position. `table` is the table that the transaction writes to, if any. */
  move(from: StoredPosition | undefined, to: StoredPosition, table: string | undefined): string {
    const isUnchanged =
      from === undefined
        ? 'next_offset is null'
        : `next_offset = ${from.offset} and topic_id is not distinct from ${literal(from.topicId)} and leader_epoch is not distinct from ${literal(from.leaderEpoch)}`;
    return `with moved as (update ${OFFSETS_TABLE} set next_offset = ${to.offset}, topic_id = ${literal(to.topicId)},
      leader_epoch = ${literal(to.leaderEpoch)}, source_lsn = ${literal(to.sourceLsn)},
      last_offset = ${literal(to.lastRecord?.offset)}, last_timestamp = ${literal(to.lastRecord?.timestamp)}, last_table = coalesce(to_regclass(${literal(table)}), last_table)${table === undefined ? '' : ', dropped_at = null'}
      where ${this.#rowsOf([to])} and ${isUnchanged} returning 1) ${assertCount('moved', 1, FENCED)}`;
  }

  #keyOf({ topic, partition }: TopicPartition): string {
    return `(${this.#owner}, ${literal(topic)}, ${partition})`;
  }

  #rowsOf(partitions: readonly TopicPartition[]): string {
    return `(connector, cluster_id, topic, partition) in (values ${partitions.map((one) => this.#keyOf(one))})`;
  }
}

/** @throws NewerFormatError if the table's comment names a newer version. */
async function exists(connection: Connection): Promise<boolean> {
  const [row] = await connection.query(
    `select id, obj_description(id, 'pg_class') from to_regclass('${OFFSETS_TABLE}') id`,
  );
  checkVersionPrefix('postgres-sink-offsets', row![1] ?? '', `the table ${OFFSETS_TABLE}`);
  return row![0] !== null;
}

/** Deletes the positions of these partitions, or of all, so that the offsets of the consumer group apply. */
export async function forgetPositions(
  connection: Connection,
  connector: string,
  partitions: readonly TopicPartition[] | 'all',
): Promise<void> {
  if (!(await exists(connection))) return;
  const chosen =
    partitions === 'all'
      ? 'true'
      : `(topic, partition) in (${partitions.map(({ topic, partition }) => `(${literal(topic)}, ${partition})`)})`;
  await connection.query(
    `update ${OFFSETS_TABLE} set next_offset = null, dropped_at = null where connector = ${literal(connector)} and ${chosen}`,
  );
}
