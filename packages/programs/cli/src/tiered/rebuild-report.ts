/** Formats the result of `skarab rebuild-tiered` as JSON or as text. */
import type { TopicPlan } from '@skarab/tiered';

interface Outcome {
  readonly isDryRun: boolean;
  /** The values of `--topic`. */
  readonly topics: readonly string[];
  /** The names of the topics that the brokers do not serve yet. */
  readonly silent: readonly string[];
}

type Report = ReturnType<typeof reportOf>;

const UNKNOWN_ALWAYS = [
  'Records that had not been copied. A partition without its local log continues after its last segment and uses their offsets again.',
  'The log start offset of such a partition. Records that were deleted after its last copy, but whose objects exist, come back.',
];
const UNKNOWN_OF_CREATED = [
  'Partitions after the last one that has a segment. With too few partitions, keys go to other partitions than before; see --partitions.',
  'The configurations. Created topics keep everything in both tiers; set retention.* and local.retention.* with kafka-configs.sh.',
  'The offsets of consumer groups, the ACLs, and the topics that were not tiered.',
];

export function reportOf(plans: readonly TopicPlan[], { isDryRun, topics: chosen, silent }: Outcome) {
  const topics = plans.map(({ name, topicId, action, reason, partitionCount, partitions }) => ({
    name,
    topicId,
    action,
    reason,
    partitionCount: action === 'create' ? partitionCount : null,
    isServed: isDryRun || action === 'skip' ? null : !silent.includes(name),
    partitions: partitions.map(({ added, ...rest }) => ({ ...rest, addedCount: added.length })),
  }));
  const isMissed = (wanted: string): boolean =>
    !topics.some(({ name, topicId, action }) => action !== 'skip' && (name === wanted || topicId === wanted));
  const hasProblems = topics.some(({ partitions }) => partitions.some(({ problems }) => problems.length > 0));
  const isComplete =
    !hasProblems && silent.length === 0 && !chosen.some(isMissed) && topics.some(({ action }) => action !== 'skip');
  const unknown = [...UNKNOWN_ALWAYS, ...(topics.some(({ action }) => action === 'create') ? UNKNOWN_OF_CREATED : [])];
  return { isDryRun, isComplete, topics, unknown };
}

export function textOf({ isDryRun, topics, unknown }: Report): string {
  const lines: string[] = [];
  for (const { name, topicId, action, reason, partitionCount, isServed, partitions } of topics) {
    const creation = `${isDryRun ? 'would be created' : 'created'} with ${partitionCount} partitions`;
    lines.push(
      `Topic ${name} (${topicId}): ${{ skip: `skipped, because ${reason}`, create: creation, repair: 'exists' }[action]}`,
    );

    for (const { partition, offsets, segmentCount, addedCount, problems, notes } of partitions) {
      const range = offsets === null ? 'no records' : `offsets ${offsets.start} to ${offsets.end - 1}`;
      lines.push(
        `  partition ${partition}: ${range} in ${segmentCount} segments, ${addedCount} ${isDryRun ? 'to add' : 'added'}`,
      );
      lines.push(...problems.map((text) => `    problem: ${text}`), ...notes.map((text) => `    note: ${text}`));
    }

    if (isServed === false)
      lines.push('  problem: not all partitions are served yet; the logs of their leaders say why');
  }

  lines.push('The store does not show:', ...unknown.map((text) => `  - ${text}`));
  if (isDryRun) lines.push('This was a dry run, and nothing has been changed.');
  return `${lines.join('\n')}\n`;
}
