/**
 * How the leader divides connectors and tasks among the workers. Source: KIP-415.
 *
 * A job moves in two rebalances: the first revokes it, and the second, which its former owner begins once the job has stopped, assigns it.
 */
import { isTask, type Job, keyOf } from './job.ts';

export interface Member {
  readonly id: string;
  /** Unlike the member ID, it stays the same when a worker restarts. */
  readonly url: string;
  /** The jobs that the member has now. */
  readonly jobs: readonly Job[];
}

export interface Share {
  readonly member: Member;
  readonly kept: Job[];
  readonly added: Job[];
  readonly revoked: Job[];
}

export interface Plan {
  readonly shares: readonly Share[];
  /** The URL of the owner of each job, by the job's key. It includes the jobs that wait for a worker that has left. */
  readonly owners: ReadonlyMap<string, string>;
  /** Until when these jobs wait. It is undefined if there are none. */
  readonly waitsUntilMs: number | undefined;
}

export interface Round {
  readonly members: readonly Member[];
  readonly configured: readonly Job[];
  /** The plan of the last generation, if this worker has made it. */
  readonly previous: Plan | undefined;
  readonly maxDelayMs: number;
  readonly nowMs: number;
}

/** For the eager protocol, pass members without jobs and no previous plan. */
export function assign({ members, configured, previous, maxDelayMs, nowMs }: Round): Plan {
  const claims = Map.groupBy(
    members.flatMap(({ jobs }) => jobs),
    keyOf,
  );
  const existing = new Set(configured.map(keyOf));
  // A job that two workers claim restarts, because each may have disturbed the other.
  const mayKeep = (job: Job): boolean => existing.has(keyOf(job)) && claims.get(keyOf(job))!.length === 1;
  const shares = members
    .toSorted((a, b) => (a.url < b.url ? -1 : 1))
    .map((member): Share => {
      return {
        member,
        kept: member.jobs.filter(mayKeep),
        added: [],
        revoked: member.jobs.filter((job) => !mayKeep(job)),
      };
    });

  const present = new Set(members.map(({ url }) => url));
  const endMs = previous?.waitsUntilMs ?? nowMs + maxDelayMs;
  const owners = new Map<string, string>();
  const free: Job[] = [];
  for (const job of configured.filter((job) => !claims.has(keyOf(job)))) {
    const owner = previous?.owners.get(keyOf(job));
    if (owner !== undefined && !present.has(owner) && nowMs < endMs) owners.set(keyOf(job), owner);
    else free.push(job);
  }
  const isWaiting = owners.size > 0;

  for (const isOfKind of [isTask, (job: Job) => !isTask(job)]) {
    if (!isWaiting) revokeSurplus(shares, isOfKind, configured.filter(isOfKind).length);
    spread(shares, isOfKind, free.filter(isOfKind));
  }
  for (const { member, kept, added } of shares)
    for (const job of [...kept, ...added]) owners.set(keyOf(job), member.url);
  return { shares, owners, waitsUntilMs: isWaiting ? endMs : undefined };
}

/** Leaves each member at most its even share. Those that have the most keep the remainder, so that few jobs move. */
function revokeSurplus(shares: readonly Share[], isOfKind: (job: Job) => boolean, total: number): void {
  const loads = shares.map((share) => ({ share, jobs: share.kept.filter(isOfKind) }));
  loads.sort((a, b) => b.jobs.length - a.jobs.length);
  for (const [rank, { share, jobs }] of loads.entries()) {
    const quota = Math.floor(total / shares.length) + (rank < total % shares.length ? 1 : 0);
    for (const job of evenlyPicked(jobs, jobs.length - quota)) {
      share.kept.splice(share.kept.indexOf(job), 1);
      share.revoked.push(job);
    }
  }
}

/** Picks at even distances, so that the tasks of one connector do not all move to the same worker. */
function evenlyPicked(jobs: readonly Job[], count: number): Job[] {
  return Array.from({ length: Math.max(0, count) }, (_, i) => jobs[Math.floor((i * jobs.length) / count)]!);
}

/** Gives each job to the member that has the fewest of its kind. */
function spread(shares: readonly Share[], isOfKind: (job: Job) => boolean, jobs: readonly Job[]): void {
  const loads = shares.map((share) => ({ share, count: share.kept.filter(isOfKind).length }));
  for (const job of jobs) {
    const least = loads.reduce((best, load) => (load.count < best.count ? load : best));
    least.share.added.push(job);
    least.count++;
  }
}
