/** Deletes the records of each partition up to the offset that a JSON file specifies. */
import { KafkaError, partitionName, StateError } from '@skarab/base';
import type { DeletionPoint } from '@skarab/client';
import { deleteRecords as deleteThem } from '@skarab/client/admin';
import { apiException } from '../client/api-exception.ts';
import { duplicatesIn, parseObject, readTextFile } from '../input-file.ts';
import type { DeleteRecordsContext } from './delete-records-options.ts';

export async function deleteRecords({ args, stdout, connect }: DeleteRecordsContext): Promise<void> {
  const partitions = parseOffsets(readTextFile(args.value('offset-json-file')!));
  const client = await connect();
  if (!args.has('json')) stdout.write('Executing records delete operation\n');

  const outcomes = await deleteThem(client, partitions);
  if (args.has('json')) {
    for (const { topic, partition } of partitions) {
      const outcome = outcomes.get(partitionName({ topic, partition }))!;
      const result =
        outcome instanceof KafkaError ? { error: outcome.message } : { lowWatermark: outcome.lowWatermark };
      stdout.write(`${JSON.stringify({ topic, partition, ...result })}\n`);
    }
    return;
  }

  stdout.write('Records delete operation completed:\n');
  for (const [name, outcome] of outcomes) {
    const result =
      outcome instanceof KafkaError ? `error: ${apiException(outcome)}` : `low_watermark: ${outcome.lowWatermark}`;
    stdout.write(`partition: ${name}\t${result}\n`);
  }
}

/** @throws StateError */
function parseOffsets(text: string): DeletionPoint[] {
  const { version = 1, partitions } = parseObject(text, 'The input string is not a valid JSON');
  if (version !== 1) throw new StateError(`Not supported version field value ${String(version)}`);
  if (partitions === undefined) throw new StateError('Missing partitions field');
  if (!Array.isArray(partitions)) throw new StateError('partitions must be a list');
  const offsets = partitions.map((entry: Record<string, unknown>) => {
    for (const field of ['topic', 'partition', 'offset'])
      if (entry[field] === undefined) throw new StateError(`No such field exists: \`${field}\``);
    const { topic, partition, offset } = entry;
    if (typeof topic !== 'string' || !Number.isInteger(partition) || !Number.isSafeInteger(offset))
      throw new StateError(`expected a topic, a partition and an offset, got ${JSON.stringify(entry)}`);
    return { topic, partition: partition as number, before: offset as number };
  });
  const duplicates = duplicatesIn(offsets.map(partitionName));
  if (duplicates.length > 0)
    throw new StateError(`Offset json file contains duplicate topic partitions: ${duplicates.join(',')}`);
  return offsets;
}
