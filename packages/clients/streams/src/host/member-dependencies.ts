/** The components and callbacks that all tasks of a member share. */
import type { ClientContext } from '@skarab/client/internal';
import type { Plan } from '../core/topology/plan.ts';
import type { ChangelogReader } from './changelog-reader.ts';
import type { CopartitionCheck } from './copartition-check.ts';
import type { GroupSession } from './group-session.ts';
import type { InputReader } from './input-reader.ts';
import type { StartChecks } from './start-checks.ts';
import type { StateManager } from './state-manager.ts';
import type { StreamsConfig } from './streams-options.ts';
import type { StreamsTelemetry } from './streams-telemetry.ts';
import type { TopicInspector } from './topic-inspector.ts';

export interface MemberDependencies {
  readonly plan: Plan;
  readonly config: StreamsConfig;
  readonly context: ClientContext;
  readonly telemetry: StreamsTelemetry;
  readonly stateManager: StateManager;
  readonly changelogReader: ChangelogReader;
  readonly inputs: InputReader;
  readonly group: GroupSession;
  readonly topics: TopicInspector;
  readonly checks: StartChecks;
  readonly copartitions: CopartitionCheck;
  /** Wakes the task loop to check for work. */
  readonly wake: () => void;
  /** Makes the task loop abort the work since the last commit, and process those records again. */
  readonly interrupt: (cause: Error) => void;
  /** Ends the application with this error. */
  readonly fail: (error: unknown) => void;
}
