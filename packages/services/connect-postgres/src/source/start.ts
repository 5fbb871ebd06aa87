/**
 * Starts a source task. It validates the stored offset against the slot and prepares the database before it opens the
 * stream.
 */

import { messageOf, randomHexUuid } from '@skarab/base';
import { PermanentError, RetriableError, type SourceItem, type SourceTask, sleep } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { quoteIdentifier } from '../connection/sql.ts';
import { createCaptureConfig } from '../core/capture.ts';
import { ChangeStream, type StreamStart } from '../core/change-stream.ts';
import { type Lsn, parseLsn } from '../core/lsn.ts';
import { readOffset, type StoredOffset } from '../core/offset.ts';
import { RecordFactory } from '../core/record-factory.ts';
import { SnapshotQueue } from '../core/snapshot-queue.ts';
import { planStart, type StartPlan, snapshotPolicy } from '../core/start-plan.ts';
import { TableWatch } from '../core/table-watch.ts';
import { Catalog } from './catalog.ts';
import { inSession, openSession } from './connections.ts';
import { preparePublication, setReplicaIdentities, warnOfUnpublished } from './publication.ts';
import { ReplicationStream } from './replication-stream.ts';
import { createSlot, dropSlot, identifyWal, readIdleSlot, type Slot, WAL_END } from './slot.ts';
import { Snapshot } from './snapshot.ts';
import { StreamingTask } from './streaming-task.ts';
import { TableMonitor } from './table-monitor.ts';
import type { TaskDependencies } from './task-dependencies.ts';
import { Wakeup } from './wakeup.ts';
import { hasDiverged } from './wal-history.ts';

/**
 * The maximum number of records in a batch. Transforms and converters take a few milliseconds for this many records,
 * and block the event loop meanwhile.
 */
const MAX_BATCH_LENGTH = 256;
const DROP_TIMEOUT_MS = 10_000;

/**
 * Starts the source task.
 *
 * @throws PermanentError if changes were lost.
 * @throws RetriableError if the database is unavailable.
 * @throws DatabaseError if it rejects a request.
 */
export async function startTask(context: TaskDependencies['context']): Promise<SourceTask> {
  const { settings } = context;
  const capture = createCaptureConfig(context);
  const records = new RecordFactory(settings, randomHexUuid(context.random));
  const [stored] = await context.storedOffsets([records.partition]);
  const offset = stored && readOffset(stored);
  const closing = new AbortController();

  const watch = new TableWatch(stored?.['table_states']);
  const shared = {
    watch,
    context,
    capture,
    catalog: new Catalog(capture, watch),
    records,
    queue: new SnapshotQueue(stored),
    batchLength: Math.min(settings['max.batch.size'], MAX_BATCH_LENGTH),
    signal: AbortSignal.any([context.signal, closing.signal]),
  };
  const dependencies: TaskDependencies = { ...shared, monitor: new TableMonitor(shared) };
  const { queue } = dependencies;
  if (!context.isExactlyOnce) queue.progress = undefined;

  context.metrics.gauge(
    'postgres_snapshots_pending',
    'Pending snapshots: 1 while the initial snapshot runs, and the number of tables queued for blocking and incremental snapshots.',
    () => [
      [{ type: 'initial' }, Number(queue.isInitialPending)],
      [{ type: 'blocking' }, queue.blocking.length],
      [{ type: 'incremental' }, queue.length],
    ],
  );

  const { streams, takesSnapshot } = snapshotPolicy(settings, offset);
  if (!streams) return { batches: () => snapshotOnly(dependencies, takesSnapshot), close: () => closing.abort() };

  // Let the context's signal abort the replication connection only during startup. Afterwards, the connection must stay
  // open, so that a stopping task can confirm its final offsets.
  const stopStart = (): void => closing.abort();
  context.signal.addEventListener('abort', stopStart);

  try {
    const task = await openStream(dependencies, offset, closing.signal);
    const close = async (): Promise<void> => {
      await task.close();
      closing.abort();
      if (settings['slot.drop.on.stop'] && !task.hasFailed) await dropOnStop(dependencies);
    };
    return {
      batches: () => task.batches(),
      onCommitted: (positions) => task.onCommitted(positions),
      lagMs: () => task.lagMs(),
      close,
    };
  } catch (error) {
    closing.abort();
    throw error;
  } finally {
    context.signal.removeEventListener('abort', stopStart);
  }
}

function createChangeStream(
  dependencies: TaskDependencies,
  start: Omit<StreamStart, 'endsTransactions'>,
): ChangeStream {
  const { isExactlyOnce, properties } = dependencies.context;
  const endsTransactions = isExactlyOnce && properties['transaction.boundary']?.toLowerCase() === 'connector';
  const stream = new ChangeStream(dependencies.capture, dependencies.records, { ...start, endsTransactions });
  stream.snapshotFields = dependencies.queue.offsetFields();
  return stream;
}

async function* snapshotOnly(dependencies: TaskDependencies, takesSnapshot: boolean): AsyncGenerator<SourceItem[]> {
  const { context, queue, signal } = dependencies;
  queue.isInitialPending = takesSnapshot;
  try {
    await sleep(context.clock, context.settings['snapshot.delay.ms'], signal);
    while (queue.isInitialPending || queue.blocking.length > 0) {
      const snapshot = await Snapshot.withoutSlot(dependencies);
      yield* snapshot.batches(
        createChangeStream(dependencies, {
          lsn: snapshot.lsn,
          isStored: false,
          resume: undefined,
          walEnd: snapshot.lsn,
        }),
      );
    }
    context.requestCommit();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

async function openStream(
  dependencies: TaskDependencies,
  stored: StoredOffset | undefined,
  closed: AbortSignal,
): Promise<StreamingTask> {
  const { context, queue, capture, watch, monitor } = dependencies;
  const session = await openSession(context, 'catalog', dependencies.signal);
  const slot = await readIdleSlot(session, context);
  // The slot's previous user may have been a zombie task, which stores an offset before it advances the slot.
  const [latest] = await context.storedOffsets([dependencies.records.partition]);
  if ((latest && readOffset(latest).lsn) !== stored?.lsn)
    throw new RetriableError('Another task has stored an offset while this one waited for the slot');

  const [end] = await session.query(`select ${WAL_END}, pg_is_in_recovery()`);
  const walEnd = parseLsn(end![0]!);
  const connection = await openSession(context, 'replication', closed);
  const isRestored = stored && slot && (await hasDiverged(session, context, stored, slot));
  const wal = { ...(await identifyWal(connection)), hasDiverged: isRestored === true };
  const plan = planStart(context.settings, stored, slot, walEnd, wal);
  if (plan.warning !== undefined) context.logger.warn({}, plan.warning);
  await prepareTables(dependencies, session);
  if (plan.offset === undefined) watch.reset();
  await monitor.check(session);

  queue.isInitialPending = plan.takesSnapshot;
  if (plan.offset?.isSnapshotInterrupted !== plan.takesSnapshot) queue.progress = undefined;
  const { lsn, snapshot } = await prepareSlot(dependencies, connection, plan, slot);
  const wakeup = new Wakeup();
  const replication = await ReplicationStream.start(connection, context, capture.filters, lsn, wakeup.notify);

  const stream = createChangeStream(dependencies, {
    lsn,
    isStored: plan.offset?.isExact === true,
    resume: plan.offset?.resume,
    lastCommit: plan.offset?.lastCommit,
    walEnd,
  });
  monitor.onChanged = (states) => {
    stream.walIdentity = {
      system_id: wal.systemId,
      timeline: end![1] === 't' ? null : wal.timeline,
      table_states: states,
    };
  };
  monitor.onGapsChanged();
  void monitor.run();

  if (context.isExactlyOnce && plan.slot === 'use' && !snapshotPolicy(context.settings, stored).isRepeated)
    stream.unread = await snapshot?.unreadRows();
  return new StreamingTask(dependencies, { session, replication, stream, snapshot, wakeup });
}

async function prepareTables(dependencies: TaskDependencies, session: Connection): Promise<void> {
  const { context, catalog } = dependencies;
  const { settings, logger } = context;
  const tables = await catalog.capturedTables(session);
  const limit = settings['guardrail.collections.max'];
  if (limit > 0 && tables.length > limit) {
    const message = `The filters match ${tables.length} tables, but guardrail.collections.max is ${limit}.`;
    if (settings['guardrail.collections.limit.action'] === 'fail') throw new PermanentError(message);
    logger.warn({}, message);
  }

  for (const name of Object.keys(context.properties).filter((each) =>
    /^(schema|table|column)\.(white|black)list$/.test(each),
  ))
    logger.warn({ setting: name }, 'as in Debezium 3, this setting has no effect; use include.list or exclude.list');
  if (tables.length === 0) logger.warn({}, 'no table matches the filters yet; check table.include.list');
  await setReplicaIdentities(session, settings, tables);
  await preparePublication(session, dependencies);
  warnOfUnpublished(tables, await catalog.published(session), logger);
}

/**
 * Creates or reuses the slot. Returns the starting LSN, and the snapshot if one is needed.
 *
 * With an existing slot, the changes from before the snapshot are streamed first, because they may delete rows that an
 * interrupted snapshot has delivered.
 */
async function prepareSlot(
  dependencies: TaskDependencies,
  connection: Connection,
  plan: StartPlan,
  slot: Slot | undefined,
): Promise<{ lsn: Lsn; snapshot: Snapshot | undefined }> {
  const name = dependencies.context.settings['slot.name'];
  const isFailover = await wantsFailover(dependencies, connection);
  if (plan.slot === 'use') {
    if (isFailover && !slot!.isFailover)
      await connection.query(`ALTER_REPLICATION_SLOT ${quoteIdentifier(name)} (FAILOVER true)`);
    const stored = plan.offset?.lsn ?? 0n;
    return {
      lsn: stored > slot!.confirmedLsn ? stored : slot!.confirmedLsn,
      snapshot: plan.takesSnapshot ? await Snapshot.withTemporarySlot(dependencies) : undefined,
    };
  }

  if (plan.slot === 'replace') await dropSlot(connection, name);
  dependencies.context.logger.info(
    { slot: name },
    'creating the slot, which waits for the transactions that are running',
  );

  const exported = await createSlot(connection, name, isFailover ? 'failover' : 'permanent');
  return {
    lsn: exported.lsn,
    snapshot: plan.takesSnapshot ? await Snapshot.import(dependencies, exported) : undefined,
  };
}

async function wantsFailover({ context }: TaskDependencies, connection: Connection): Promise<boolean> {
  if (!context.settings['slot.failover']) return false;
  const [row] = await connection.query(
    `select current_setting('server_version_num')::int >= 170000 and not pg_is_in_recovery()`,
  );
  if (row![0] !== 't')
    context.logger.warn({}, 'slot.failover has no effect, because it needs a primary with PostgreSQL 17 or later');
  return row![0] === 't';
}

async function dropOnStop({ context }: TaskDependencies): Promise<void> {
  const deadline = new AbortController();
  const timer = context.clock.after(DROP_TIMEOUT_MS, () => deadline.abort());
  try {
    await inSession(context, 'replication', deadline.signal, (connection) =>
      dropSlot(connection, context.settings['slot.name']),
    );
  } catch (error) {
    context.logger.warn({ slot: context.settings['slot.name'] }, `the slot was not dropped: ${messageOf(error)}`);
  } finally {
    timer.cancel();
  }
}
