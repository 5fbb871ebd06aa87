/** The health rules for connectors. The page uses them too, so that a connector's badge agrees with the overview. */
import type { ConnectorRow, TaskRow } from '../../api/services.ts';
import { connectorCause, type Finding } from './findings.ts';
import { counted } from './wording.ts';

/** The ID of a Kafka Connect cluster that does not respond. */
export const CONNECT_CAUSE = 'connect';

type Instance = Pick<TaskRow, 'state' | 'trace'>;

/** Returns Connect's state, or WAITING for an instance that runs, but reports why it makes no progress. */
export const stateOf = ({ state, trace }: Instance): string => (state === 'RUNNING' && trace ? 'WAITING' : state);

/**
 * Returns the last "Caused by" line of a stack trace, which is usually the most informative, or else its first line.
 */
export const reasonIn = (trace: string): string =>
  trace.match(/(?<=^Caused by: |^caused by ).*/gm)?.at(-1) ?? trace.split('\n', 1)[0]!;

interface Trouble extends Pick<Finding, 'severity' | 'plural' | 'nextStep'> {
  /** A few words, such as "1 failed task". */
  readonly label: string;
  /** What follows the connector's name in a sentence. */
  readonly predicate: string;
  readonly trace?: string | undefined;
}

const FAILED = {
  severity: 'critical',
  plural: 'connectors have failed',
  nextStep: 'Read its stack trace, fix the cause, and restart it.',
} as const;
const WAITING = {
  severity: 'warning',
  plural: 'connectors are waiting',
  nextStep: 'Check the system that it names. The connector retries, and continues by itself.',
} as const;
const NOT_RUNNING = {
  severity: 'warning',
  plural: 'connectors do not run',
  nextStep: 'This is normal for a moment after a change. If it lasts, check the workers and their logs.',
} as const;
const HALTED = {
  severity: 'notice',
  plural: 'connectors are paused or stopped',
  nextStep: 'Resume it, or delete it if nobody needs it.',
} as const;

/** Returns undefined only if the connector and all its tasks are running, and none reports a reason to wait. */
export function troubleOf(connector: ConnectorRow): Trouble | undefined {
  const { tasks } = connector;
  const inState = (kind: Pick<Trouble, keyof typeof FAILED>, state: string, predicate: string): Trouble | undefined => {
    const word = state.toLowerCase();
    if (stateOf(connector) === state) return { ...kind, label: word, predicate, trace: connector.trace };
    const those = tasks.filter((task) => stateOf(task) === state);
    const label = counted(those.length, `${word} task`);
    return those[0] && { ...kind, label, predicate: `has ${label}`, trace: those[0].trace };
  };

  const urgent = inState(FAILED, 'FAILED', 'has failed') ?? inState(WAITING, 'WAITING', 'is waiting');
  if (urgent !== undefined) return urgent;
  const other = [connector, ...tasks].find(({ state }) => state !== 'RUNNING')?.state;
  if (other !== undefined)
    return inState(
      /^(PAUSED|STOPPED)$/.test(connector.state) ? HALTED : NOT_RUNNING,
      other,
      `is ${other.toLowerCase()}`,
    );
  return tasks.length === 0 ? { ...NOT_RUNNING, label: 'no tasks', predicate: 'has no tasks' } : undefined;
}

export function connectorFindings(connector: ConnectorRow): Finding[] {
  const trouble = troubleOf(connector);
  if (trouble === undefined) return [];
  const { name } = connector;
  const { severity, plural, nextStep, predicate, trace } = trouble;
  return [
    {
      severity,
      subject: name,
      text: `The connector ${name} ${predicate}${trace ? `: ${reasonIn(trace).slice(0, 300)}` : '.'}`,
      plural,
      nextStep,
      link: { to: 'connector', name },
      ids: [connectorCause(name)],
    },
  ];
}
