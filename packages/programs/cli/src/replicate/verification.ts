/** `skarab replicate --verify`: shows the progress and the results of the comparison. */
import { type ProgramContext, Progress } from '@skarab/command-line';
import { type VerifiedPartition, type VerifyOptions, verify } from '@skarab/replicator';
import { formatTable } from './table.ts';

const HEADINGS = ['FLOW', 'PARTITION', 'RECORDS', 'CHECKSUM', 'COPY', 'RECORDS', 'CHECKSUM', 'RESULT'];

function resultText({
  verdict,
  source,
  target,
  firstMissingOffset,
  firstForeignOffset,
  reason,
}: VerifiedPartition): string {
  if (verdict === 'extra') return `complete, with ${target.count - source.count} duplicates`;
  if (verdict === 'compacted') return 'has the latest record of each key';
  if (verdict === 'unknown') return `unknown: ${reason}`;
  if (verdict === 'equal' || verdict === 'missing') return verdict;
  return firstMissingOffset === null
    ? `different: the source lacks its offset ${firstForeignOffset}`
    : `${verdict} from offset ${firstMissingOffset}`;
}

function groupLines({ topic, partition, remoteTopic, groups }: VerifiedPartition): string[] {
  return groups.map(({ groupId, problem, sourceOffset, targetOffset }) =>
    problem === 'missing'
      ? `The group ${groupId} has no offset in ${remoteTopic}-${partition}.\n`
      : `The group ${groupId} is at ${sourceOffset} in ${topic}-${partition}, and would skip records at ${targetOffset} in the copy.\n`,
  );
}

function tableOf(partitions: readonly VerifiedPartition[]): string {
  const rows = partitions.map((one) => {
    const { flow, topic, partition, remoteTopic, source, target } = one;
    const ofCopy = [`${remoteTopic}-${partition}`, target.count, target.checksum];
    return [flow, `${topic}-${partition}`, source.count, source.checksum, ...ofCopy, resultText(one)].map(String);
  });
  return formatTable(HEADINGS, rows);
}

/** Resolves with 0 if every copy is right, and with 1 otherwise, or if there was nothing to compare. */
export async function runVerification(
  file: VerifyOptions,
  isJson: boolean,
  { stdout, stderr }: ProgramContext,
): Promise<number> {
  const progress = new Progress(stderr);
  const onProgress = (done: number, total: number): void => progress.update('Comparing offsets', done, total);
  const partitions = await verify({ ...file, onProgress }).finally(() => progress.clear());
  const count = partitions.filter(({ isRight }) => isRight).length;
  const isComplete = partitions.length > 0 && count === partitions.length;
  if (isJson) stdout.write(`${JSON.stringify({ isComplete, partitions }, null, 2)}\n`);
  else if (partitions.length === 0)
    stdout.write('No topic of the source is selected: check the property topics, and the ACLs.\n');
  else
    stdout.write(
      `${tableOf(partitions)}\n${partitions.flatMap(groupLines).join('')}${count} of ${partitions.length} copies are right.\n`,
    );
  return isComplete ? 0 : 1;
}
