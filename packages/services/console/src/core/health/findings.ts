/** Turns the findings of a check into its result, which stays short however many topics or groups are affected. */
import type { CheckResult, Link, Problem, Severity } from '../../api/health.ts';
import type { Unknown } from '../reading.ts';
import { listText } from './wording.ts';

export const SEVERITIES: readonly Severity[] = ['critical', 'warning', 'unknown', 'notice'];

/** More findings of one kind and cause than this are summed up. */
const MAX_ALIKE = 3;
/** With more problems than this, the findings of one kind are summed up whatever their causes. */
const MAX_PROBLEMS = 30;
const MAX_PARTS = 100;

/** A problem of one topic, group or other subject. */
export interface Finding extends Problem {
  readonly subject: string;
  /** What to say of many such findings, after their number, such as "groups are stuck". */
  readonly plural: string;
}

export const bySeverity = (a: Pick<Problem, 'severity'>, b: Pick<Problem, 'severity'>): number =>
  SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);

/** The ID of whatever makes the replicas on a broker unavailable: the broker is down, or its disk has failed. */
export const brokerCause = (id: number): string => `broker:${id}`;
export const connectorCause = (name: string): string => `connector:${name}`;
export const transactionCause = (partition: string, offset: number): string => `transaction:${partition}@${offset}`;

/** Reports that an aspect of a subject, such as the lag of the group billing, could not be checked. */
export function unknownFinding(
  { reason, causes, isForbidden }: Unknown,
  aspect: string,
  noun: string,
  subject: string,
  link?: Link,
): Finding {
  return {
    severity: 'unknown',
    subject,
    text: `The console cannot tell the ${aspect} of ${noun} ${subject}: ${reason}`,
    plural: `${noun}s have an unknown ${aspect}`,
    nextStep: isForbidden
      ? 'Ask the cluster administrators for an ACL that allows this.'
      : 'The console tries again. If this lasts, check that it reaches all brokers.',
    link,
    causes,
  };
}

const problemOf = ({ subject: _, plural: __, ...problem }: Finding): Problem => problem;

function sumUp(alike: readonly Finding[], causes: Problem['causes']): Problem[] {
  if (alike.length <= MAX_ALIKE) return alike.map(problemOf);
  const { severity, plural, nextStep } = alike[0]!;
  return [
    {
      severity,
      text: `${alike.length.toLocaleString('en')} ${plural}: ${listText(alike.map(({ subject }) => subject))}`,
      nextStep: alike.every((one) => one.nextStep === nextStep) ? nextStep : 'Each has its own next step.',
      ids: alike.flatMap(({ ids = [] }) => ids),
      causes,
      parts: { total: alike.length, rows: alike.slice(0, MAX_PARTS).map(problemOf) },
    },
  ];
}

/** `findings` of one kind keep their order, so pass the worst first. */
export function buildCheckResult(scope: string, findings: readonly Finding[]): CheckResult {
  const kinds = [...Map.groupBy(findings, ({ severity, plural }) => severity + plural).values()];
  const byCause = kinds.flatMap((alike) => [...Map.groupBy(alike, ({ causes = [] }) => causes.join()).values()]);
  const count = byCause.reduce((sum, { length }) => sum + (length > MAX_ALIKE ? 1 : length), 0);
  const problems =
    count <= MAX_PROBLEMS
      ? byCause.flatMap((alike) => sumUp(alike, alike[0]!.causes))
      : kinds.flatMap((alike) => sumUp(alike, commonCauses(alike)));
  return { scope, problems: problems.sort(bySeverity) };
}

const commonCauses = (alike: readonly Finding[]): string[] | undefined =>
  alike[0]!.causes?.filter((cause) => alike.every(({ causes }) => causes?.includes(cause)));
