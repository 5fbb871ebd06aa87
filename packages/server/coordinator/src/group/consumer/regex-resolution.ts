/**
 * Resolves the regular expressions of a group: matches them against all topics, in slices that yield to the event loop,
 * and appends the result.
 *
 * A resolution runs as a timer of the shard, so that a group has only one resolution at a time and no resolution
 * outlives its shard. A resolution sees the topics that exist when it starts.
 * Source: org.apache.kafka.coordinator.group.modern.consumer.TopicRegexResolver,
 * GroupMetadataManager.handleRegularExpressionsResult.
 */
import { type Decision, decided, nothing } from '../../runtime/decision.ts';
import type { ClusterImage } from '../metadata/cluster-image.ts';
import { groupEpochRecord, regexRecord } from '../records/consumer-group-records.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { DeferredTopicPermission } from '../request/topics-view.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { ConsumerGroup } from './consumer-group.ts';
import { isSameSet } from './consumer-member.ts';
import { compileTopicRegex, type TopicRegex } from './topic-regex.ts';

/**
 * The work budget of one slice, which takes about a millisecond. Matching one topic name costs 1, or more if the
 * expression and the name are long.
 */
const COST_PER_SLICE = 500;
/** Scales the cost of matching. One match costs `1 + expressionLength * topicNameLength / PRODUCT_PER_COST`. */
const PRODUCT_PER_COST = 1024;
/** How often to recheck the topics whose authorization result is still pending. */
const DECISION_INTERVAL_MS = 100;

interface Resolution {
  readonly groupId: string;
  readonly regexes: ReadonlyMap<string, TopicRegex>;
  readonly found: ReadonlyMap<string, string[]>;
  readonly mayDescribe: DeferredTopicPermission;
  /** The progress of the resolution; null before its first slice. */
  scan: Scan | null;
}

/** Tracks how many topics have been matched so far. A scan covers the topics that existed when it started. */
interface Scan {
  readonly startedMs: number;
  readonly image: ClusterImage;
  names: Iterator<string>;
  /** The topics whose authorization result from `mayDescribe` is still pending. */
  undecided: string[];
}

/** The shard dependencies that a resolution needs. */
export type ResolutionDependencies = Pick<ShardDependencies, 'timers' | 'registry' | 'topics' | 'logger'>;

function keyOf(groupId: string): string {
  return `${groupId}-regex`;
}

/** Whether the regular expressions of a group are being resolved. */
export function isResolving({ timers }: Pick<ShardDependencies, 'timers'>, groupId: string): boolean {
  return timers.isScheduled(keyOf(groupId));
}

/**
 * Starts matching the group's regular expressions against the topics. Only topics that `mayDescribe` allows can match.
 * `mayDescribe` checks the permissions of the member that triggered the resolution.
 */
export function startResolving(
  deps: ResolutionDependencies,
  groupId: string,
  regexes: readonly string[],
  mayDescribe: DeferredTopicPermission,
  nowMs: number,
): void {
  const compiled = new Map<string, TopicRegex>();
  for (const regex of regexes) {
    const result = compileTopicRegex(regex);
    // Compiling can fail here. Expressions from requests were validated earlier, but an expression loaded from the log
    // may use the syntax of a later version.
    if (typeof result === 'string')
      deps.logger.error({ groupId, regex, problem: result }, 'cannot compile regular expression');
    else compiled.set(regex, result);
  }
  const found = new Map(regexes.map((regex): [string, string[]] => [regex, []]));
  continueLater(deps, { groupId, regexes: compiled, found, mayDescribe, scan: null }, nowMs);
}

function continueLater(deps: ResolutionDependencies, resolution: Resolution, atMs: number): void {
  deps.timers.schedule(keyOf(resolution.groupId), atMs, null, (dueMs) => step(deps, resolution, dueMs));
}

/** Matches the next slice of topics. After the last slice, appends the result. */
function step(deps: ResolutionDependencies, resolution: Resolution, nowMs: number): Decision<null, GroupRecord> {
  const { regexes, found, mayDescribe } = resolution;
  const scan = resolution.scan ?? beginScan(deps, nowMs);
  resolution.scan = scan;

  for (let cost = 0; cost < COST_PER_SLICE; cost++) {
    const { done, value: topic } = scan.names.next();
    if (done === true) {
      if (scan.undecided.length === 0) return finish(deps, resolution, scan);
      scan.names = scan.undecided[Symbol.iterator]();
      scan.undecided = [];
      continueLater(deps, resolution, nowMs + DECISION_INTERVAL_MS);
      return nothing;
    }

    let isAllowed: boolean | undefined;
    for (const [regex, compiled] of regexes) {
      cost += 1 + (regex.length * topic.length) / PRODUCT_PER_COST;
      if (!compiled.matches(topic)) continue;
      isAllowed ??= mayDescribe(topic);
      if (isAllowed === undefined) {
        scan.undecided.push(topic);
        break;
      }
      if (isAllowed) found.get(regex)!.push(topic);
    }
  }

  continueLater(deps, resolution, nowMs + 1);
  return nothing;
}

function beginScan({ topics: { image } }: Pick<ShardDependencies, 'topics'>, startedMs: number): Scan {
  return { startedMs, image, names: image.topicNames()[Symbol.iterator](), undecided: [] };
}

function finish(
  deps: ResolutionDependencies,
  { groupId, found, regexes }: Resolution,
  { image, startedMs }: Scan,
): Decision<null, GroupRecord> {
  for (const [regex, { isGivenUp }] of regexes) {
    if (isGivenUp)
      deps.logger.warn({ groupId, length: regex.length }, 'stopped matching a regular expression that takes too long');
  }

  const group = deps.registry.get(groupId);
  if (!(group instanceof ConsumerGroup)) return nothing;

  const records: GroupRecord[] = [];
  const subscriptions = group.subscriptions.copy();
  let isBumped = false;

  for (const [regex, topics] of found) {
    if (!group.regexCounts.has(regex)) continue;
    const before = group.resolvedRegexes.get(regex)?.topics ?? [];
    if (!isSameSet(before, topics)) {
      isBumped = true;
      subscriptions.removeRegex(before);
      subscriptions.addRegex(topics);
    }
    records.push(regexRecord(groupId, regex, topics, image.version, startedMs));
  }

  const metadataHash = deps.topics.hashOf(subscriptions.topics());
  if (isBumped || metadataHash !== group.metadataHash) {
    const groupEpoch = group.groupEpoch + 1;
    records.push(groupEpochRecord(groupId, groupEpoch, metadataHash));
    deps.logger.info({ groupId, groupEpoch }, 'bumped group epoch because regular expressions match other topics');
    group.onMetadataRefreshed(groupEpoch);
  }

  return decided(records, null);
}
