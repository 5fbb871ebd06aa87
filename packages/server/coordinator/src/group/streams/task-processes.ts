/**
 * Maps each task of a group to the processes that run it. A process counts as running a task until it has revoked the
 * task.
 *
 * This state is derived from the members. Source: StreamsGroup (currentActiveTaskToProcessId,
 * currentStandbyTaskToProcessIds, currentWarmupTaskToProcessIds).
 */
import type { Timeline } from '../../runtime/timeline.ts';
import { Claims } from '../claims.ts';
import type { StreamsMember } from './streams-member.ts';

const ROLES = ['active', 'standby', 'warmup'] as const;
type Role = (typeof ROLES)[number];

export class TaskProcesses {
  readonly #claims: Readonly<Record<Role, Claims<string, string>>>;

  constructor(timeline: Timeline) {
    this.#claims = { active: new Claims(timeline), standby: new Claims(timeline), warmup: new Claims(timeline) };
  }

  /** Returns the process that runs the active task. */
  active(subtopologyId: string, partition: number): string | undefined {
    return this.#claims.active.of(keyOf(subtopologyId, partition)).at(-1);
  }

  standby(subtopologyId: string, partition: number): ReadonlySet<string> {
    return new Set(this.#claims.standby.of(keyOf(subtopologyId, partition)));
  }

  warmup(subtopologyId: string, partition: number): ReadonlySet<string> {
    return new Set(this.#claims.warmup.of(keyOf(subtopologyId, partition)));
  }

  /**
   * Updates the owners of tasks after a member has changed. `before` is undefined for a new member, and `after` is
   * undefined for a removed member.
   */
  update(before: StreamsMember | undefined, after: StreamsMember | undefined): void {
    for (const role of ROLES) {
      if (before !== undefined)
        for (const key of keysOf(before, role)) this.#claims[role].remove(key, before.processId);
      if (after !== undefined) for (const key of keysOf(after, role)) this.#claims[role].add(key, after.processId);
    }
  }
}

function keyOf(subtopologyId: string, partition: number): string {
  return `${partition}:${subtopologyId}`;
}

function* keysOf({ assigned, pendingRevocation }: StreamsMember, role: Role): Generator<string> {
  for (const tasks of [assigned[role], pendingRevocation[role]])
    for (const [subtopologyId, partitions] of tasks)
      for (const partition of partitions.keys()) yield keyOf(subtopologyId, partition);
}
