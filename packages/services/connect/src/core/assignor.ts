/**
 * Incremental cooperative assignment: how the leader distributes connectors and tasks ("jobs") among the
 * workers. Source: KIP-415.
 *
 * Moving a job takes two rebalances. The first revokes it. Its previous owner stops it and rejoins, and the second
 * rebalance assigns it.
 */
import { isTask, type Job, keyOf } from './job.ts';

export interface Member {
  readonly id: string;
  /** The worker's advertised URL. Unlike the member ID, it stays the same when the worker restarts. */
  readonly url: string;
  /** The connectors and tasks that the member is currently running. */
  readonly jobs: readonly Job[];
}

export interface MemberAssignment {
  readonly member: Member;
  readonly kept: Job[];
  readonly added: Job[];
  readonly revoked: Job[];
}

export interface Plan {
  readonly assignments: readonly MemberAssignment[];
  /**
   * Maps each job's key to the URL of the worker that owns the job. Jobs that are reserved for a worker that has left
   * the group are included.
   */
  readonly owners: ReadonlyMap<string, string>;
  /**
   * The time until which jobs are reserved for workers that have left the group (`scheduled.rebalance.max.delay.ms`).
   * Undefined if no job is reserved.
   */
  readonly waitsUntilMs: number | undefined;
}

export interface AssignmentInput {
  readonly members: readonly Member[];
  readonly configured: readonly Job[];
  /** The previous generation's plan, if this worker was the leader then. */
  readonly previous: Plan | undefined;
  readonly maxDelayMs: number;
  readonly nowMs: number;
}

/** Computes the next assignment. For the eager protocol, pass members without jobs, and no previous plan. */
export function assign({ members, configured, previous, maxDelayMs, nowMs }: AssignmentInput): Plan {
  const claims = Map.groupBy(
    members.flatMap(({ jobs }) => jobs),
    keyOf,
  );
  const existing = new Set(configured.map(keyOf));

  // Revoke a job that two workers both report as theirs, because each copy may have interfered with the other.
  const mayKeep = (job: Job): boolean => existing.has(keyOf(job)) && claims.get(keyOf(job))!.length === 1;
  const assignments = members
    .toSorted((a, b) => (a.url < b.url ? -1 : 1))
    .map((member): MemberAssignment => {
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
    if (!isWaiting) revokeSurplus(assignments, isOfKind, configured.filter(isOfKind).length);
    spread(assignments, isOfKind, free.filter(isOfKind));
  }
  for (const { member, kept, added } of assignments)
    for (const job of [...kept, ...added]) owners.set(keyOf(job), member.url);
  return { assignments, owners, waitsUntilMs: isWaiting ? endMs : undefined };
}

/**
 * Revokes jobs from members that have more than an even share. If the jobs do not divide evenly, the most loaded
 * members keep the extra jobs, so that as few jobs as possible move.
 */
function revokeSurplus(assignments: readonly MemberAssignment[], isOfKind: (job: Job) => boolean, total: number): void {
  const loads = assignments.map((assignment) => ({ assignment, jobs: assignment.kept.filter(isOfKind) }));
  loads.sort((a, b) => b.jobs.length - a.jobs.length);
  for (const [rank, { assignment, jobs }] of loads.entries()) {
    const quota = Math.floor(total / assignments.length) + (rank < total % assignments.length ? 1 : 0);
    for (const job of evenlyPicked(jobs, jobs.length - quota)) {
      assignment.kept.splice(assignment.kept.indexOf(job), 1);
      assignment.revoked.push(job);
    }
  }
}

/** Picks `count` evenly spaced jobs, so that the tasks of one connector do not all move to the same worker. */
function evenlyPicked(jobs: readonly Job[], count: number): Job[] {
  return Array.from({ length: Math.max(0, count) }, (_, i) => jobs[Math.floor((i * jobs.length) / count)]!);
}

/** Assigns each job to the member with the fewest jobs of that kind (connectors or tasks). */
function spread(assignments: readonly MemberAssignment[], isOfKind: (job: Job) => boolean, jobs: readonly Job[]): void {
  const loads = assignments.map((assignment) => ({ assignment, count: assignment.kept.filter(isOfKind).length }));
  for (const job of jobs) {
    const least = loads.reduce((best, load) => (load.count < best.count ? load : best));
    least.assignment.added.push(job);
    least.count++;
  }
}
