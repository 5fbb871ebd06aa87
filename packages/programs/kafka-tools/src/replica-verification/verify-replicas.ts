/**
 * Fetches partitions from all their replicas and compares the replicas' contents, until the tool is stopped.
 *
 * A broker that does not respond delays the verification of its partitions.
 * Source: org.apache.kafka.tools.ReplicaVerificationTool.
 */
import { foregroundClock, partitionName, StateError, sleep } from '@skarab/base';
import { dateFormat } from '@skarab/base/dates';
import type { AdminClient } from '../client/admin-client.ts';
import { offsetsAt } from '../group-tools/new-offsets.ts';
import { outputsOf } from '../json-output.ts';
import { DEFAULT_DATE_FORMAT } from '../perf-tools/default-date-format.ts';
import { StopRequest } from '../stop-request.ts';
import { topicPattern } from '../topic-pattern.ts';
import { allTopics } from '../topics/find-topics.ts';
import { compareReplicas } from './compare-replicas.ts';
import { type FetchLimits, fetchReplicas, type VerifiedPartition } from './fetch-replicas.ts';
import type { ReplicaVerificationContext } from './replica-verification-options.ts';

// The special values of `--time`.
const LATEST = -1n;
const EARLIEST = -2n;
/** How long to wait after a round in which a replica could not be read. */
const RETRY_MS = 1000;

export async function verifyReplicas(context: ReplicaVerificationContext): Promise<number> {
  const { args, stderr, endRequested, connect } = context;
  const { text: stdout, printJson } = outputsOf(context);
  const intervalMs = Number(args.long('report-interval-ms') ?? 30_000);
  const limits: FetchLimits = {
    maxWaitMs: args.integer('max-wait-ms') ?? 1000,
    partitionMaxBytes: args.integer('fetch-size') ?? 1024 * 1024,
  };
  const client = await connect({ brokers: args.value('broker-list') });
  const partitions = await selectPartitions(client, args);
  if (partitions.length === 0) throw new StateError('No topics found. --topics-include may exclude them all.');

  const timeText = dateFormat(DEFAULT_DATE_FORMAT.replace(':SSS', ',SSS'));
  const print = (text: string): void => void stdout.write(`${timeText(Date.now())}: ${text}\n`);
  const stop = new StopRequest(endRequested);
  const ended = endRequested.then(() => undefined);

  const warn = (text: string): void => {
    if (!stop.isInterrupted) stderr.write(text);
  };
  print('verification process is started');
  let reportedMs = Date.now();

  for (;;) {
    const fetched = await Promise.race([ended, fetchReplicas(client.cluster, partitions, limits, warn)]);
    if (fetched === undefined) return stop.exitCode;
    let worst = { lag: -1, partition: partitions[0]! };
    let isComplete = true;

    for (const partition of partitions) {
      const replicas = fetched.get(partitionName(partition)) ?? [];
      if (replicas.length < partition.replicas.length) isComplete = false;
      else {
        const { nextOffset, differences, isDiverged } = compareReplicas(
          partitionName(partition),
          partition.offset,
          replicas,
        );
        differences.forEach(print);
        if (differences.length > 0) printJson({ ...placeOf(partition), differences, isDiverged });
        if (isDiverged) return 1;
        partition.offset = nextOffset;
      }

      const lag = Math.max(partition.offset, ...replicas.map(({ highWatermark }) => highWatermark)) - partition.offset;
      if (lag > worst.lag) worst = { lag, partition };
    }

    if (Date.now() - reportedMs > intervalMs) {
      const { lag, partition } = worst;
      print(
        `max lag is ${lag} for partition ${partitionName(partition)} at offset ${partition.offset} among ${partitions.length} partitions`,
      );
      printJson({ ...placeOf(partition), maxLag: lag, partitions: partitions.length });
      reportedMs = Date.now();
    }

    if (!isComplete) await sleep(foregroundClock, RETRY_MS, stop.signal);
  }
}

const placeOf = ({ topic, partition, offset }: VerifiedPartition): object => ({ topic, partition, offset });

async function selectPartitions(
  client: AdminClient,
  args: ReplicaVerificationContext['args'],
): Promise<VerifiedPartition[]> {
  const isIncluded = topicPattern(args.value('topics-include') ?? '.*');
  const topics = (await allTopics(client)).filter(({ name }) => isIncluded(name));
  const partitions = topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map(({ partitionIndex, replicaNodes }) => ({
      topic: name,
      partition: partitionIndex,
      topicId,
      replicas: replicaNodes,
    })),
  );
  const time = args.long('time') ?? LATEST;
  const place = time === LATEST ? 'latest' : time === EARLIEST ? 'earliest' : new Date(Number(time));
  const startOf = await offsetsAt(client, partitions, place);
  return partitions.map((partition) => ({ ...partition, offset: Math.max(0, startOf(partition)) }));
}
