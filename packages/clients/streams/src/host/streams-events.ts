/**
 * What a running application reports to `onEvent`, to its logger, and on the channel `skarab:streams:event` of
 * `node:diagnostics_channel`.
 */
import type { TaskRole } from '../core/runtime/assignment.ts';
import type { TaskEvent } from '../core/task/task-ports.ts';

/**
 * The phase of a task:
 *
 * - `restoring`: an active task loads its state.
 * - `running`: an active task processes records, or a standby follows its changelogs.
 * - `closed`: the member no longer has the task.
 */
export type TaskPhase = 'restoring' | 'running' | 'closed';

/** The progress of restoring a store from one partition of its changelog. */
export interface RestoreProgress {
  /** The ID of the task, such as `1_0`, or `global-NAME` for a global table. */
  readonly task: string;
  /** The name of the store. */
  readonly store: string;
  /** The name of the changelog topic. */
  readonly topic: string;
  /** The partition of the changelog. */
  readonly partition: number;
  /** The offset at which restoration began: the checkpoint of the local state. */
  readonly startOffset: number;
  /** The next offset to read. */
  readonly offset: number;
  /** The offset at which restoration ends. */
  readonly endOffset: number;
}

/** The checks that end an application, unless its option `tolerate` names them. */
export const CHECK_CODES = [
  'OFFSETS_LOST',
  'CHANGELOG_DELETED',
  'CHANGELOG_NOT_COMPACTED',
  'REPARTITION_NOT_DRAINED',
  'KEYS_NOT_COPARTITIONED',
] as const;

/** The code of an error that the option `tolerate` can turn into a warning. */
export type CheckCode = (typeof CHECK_CODES)[number];

/** The code of a `warning` event. */
export type WarningCode =
  | CheckCode
  | 'CHANGELOG_RETENTION_TOO_SHORT'
  | 'WINDOWS_EXPIRED'
  | 'STREAM_TIME_LOST'
  | 'DEPENDS_ON_TIMING'
  | 'SORTED_RECORDS_LEFT'
  | 'TOMBSTONES_MISSED'
  | 'MISSING_CLIENT_TAGS'
  | 'NO_STATIC_MEMBERS'
  | 'DESCRIPTION_NOT_STORED';

/** Something that has happened in a running application. `message` is a sentence for a log. */
export type StreamsEvent = { readonly message: string } & (
  | (TaskEvent & { readonly task: string })
  /** Emitted once, when the group has accepted the member. */
  | { readonly type: 'joined'; readonly protocol: 'streams' | 'classic' }
  | { readonly type: 'task'; readonly task: string; readonly role: TaskRole; readonly phase: TaskPhase }
  /** Emitted when a restoration starts, once a second while it runs, and when it ends. */
  | ({ readonly type: 'restore' } & RestoreProgress)
  /** The local state was corrupted or did not match its changelog, and is restored from the beginning. */
  | { readonly type: 'state-dropped'; readonly task: string }
  /** Emitted when the work since the last commit was discarded, and will be reprocessed. */
  | { readonly type: 'aborted'; readonly error: Error }
  /** Emitted when the offset of an input partition was out of range, and was reset. */
  | { readonly type: 'offset-reset'; readonly topic: string; readonly partition: number; readonly offset: number }
  /** The application goes on, but its state or its results may be wrong. */
  | { readonly type: 'warning'; readonly code: WarningCode }
  /** The member is waiting for its group, or is retrying after an error. */
  | { readonly type: 'waiting' }
);
