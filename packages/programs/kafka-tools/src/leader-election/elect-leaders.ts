/** Elects leaders and reports the outcome of each partition. */
import { KafkaError, partitionName, StateError } from '@skarab/base';
import type { ElectionType, TopicPartition } from '@skarab/client';
import { electLeaders as electThem, type Outcomes } from '@skarab/client/admin';
import { ApiError, ErrorCode } from '@skarab/protocol';
import { apiException } from '../client/api-exception.ts';
import { duplicatesIn, readJsonFile } from '../input-file.ts';
import { deprecationText } from '../tool-arguments.ts';
import type { LeaderElectionContext } from './leader-election-options.ts';

const DEFAULT_TIMEOUT_MS = 30_000;

export async function electLeaders({ args, stdout, connect }: LeaderElectionContext): Promise<void> {
  const type = args.value('election-type')!.toUpperCase();
  const file = args.value('path-to-json-file');
  const partitions = file === undefined ? selectedPartition(args) : readPartitions(file);
  if (args.has('admin.config')) stdout.write(deprecationText('admin.config'));

  const client = await connect({ timeoutMs: DEFAULT_TIMEOUT_MS, configFile: args.value('admin.config') });
  const outcomes = await electThem(client, type as ElectionType, partitions).catch((error: unknown) => {
    if (!(error instanceof ApiError)) throw error;
    const message =
      error.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
        ? 'Not authorized to perform leader election'
        : error.message;
    stdout.write(`${message}\n`);
    throw new StateError(message);
  });

  if (args.has('json')) stdout.write(jsonOf(outcomes));
  else stdout.write(textOf(outcomes, type));
  const failures = [...outcomes.values()].filter((outcome) => outcome instanceof KafkaError).length;
  if (failures > 0) throw new StateError(`${failures} replica(s) could not be elected`);
}

function jsonOf(outcomes: Outcomes<boolean>): string {
  const lines = [...outcomes].map(([name, outcome]) => {
    const at = name.lastIndexOf('-');
    const partition = { topic: name.slice(0, at), partition: Number(name.slice(at + 1)) };
    const result = outcome instanceof KafkaError ? { error: outcome.message } : { isElected: outcome };
    return `${JSON.stringify({ ...partition, ...result })}\n`;
  });
  return lines.join('');
}

function textOf(outcomes: Outcomes<boolean>, type: string): string {
  const namesWith = (isElected: boolean): string =>
    [...outcomes].flatMap(([name, outcome]) => (outcome === isElected ? [name] : [])).join(', ');
  const succeeded = namesWith(true);
  const unneeded = namesWith(false);
  let text = succeeded && `Successfully completed leader election (${type}) for partitions ${succeeded}\n`;
  if (unneeded) text += `Valid replica already elected for partitions ${unneeded}\n`;
  for (const [name, outcome] of outcomes)
    if (outcome instanceof KafkaError)
      text += `Error completing leader election (${type}) for partition: ${name}: ${apiException(outcome)}\n`;
  return text;
}

/** Returns the partition that the options select, or undefined if they select all partitions. */
function selectedPartition(args: LeaderElectionContext['args']): TopicPartition[] | undefined {
  const topic = args.value('topic');
  return topic === undefined ? undefined : [{ topic, partition: args.integer('partition')! }];
}

/** @throws StateError */
function readPartitions(file: string): TopicPartition[] {
  const { partitions } = readJsonFile(file);
  if (!Array.isArray(partitions)) throw new StateError('Replica election data is missing "partitions" field');
  const found = partitions.map((entry: Record<string, unknown>) => {
    const { topic, partition } = entry;
    if (typeof topic !== 'string' || !Number.isInteger(partition))
      throw new StateError(`expected a topic and a partition, got ${JSON.stringify(entry)}`);
    return { topic, partition: partition as number };
  });
  const duplicates = duplicatesIn(found.map(partitionName));
  if (duplicates.length > 0)
    throw new StateError(`Replica election data contains duplicate partitions: [${duplicates.join(', ')}]`);
  return found;
}
