/**
 * Joins the results of all checks into what the overview says. It runs in the browser, which gets each result as soon
 * as it is ready. The verdict is "good" only if every check has a recent result without any problem.
 */
import type { Failure } from '../../api/common.ts';
import type { CheckName, CheckResult, Problem, Severity } from '../../api/health.ts';
import { bySeverity } from './findings.ts';
import { counted, durationText, listText } from './wording.ts';

/** An older result no longer counts. Its refresh hangs, or the browser has paused the page. */
export const MAX_RESULT_AGE_MS = 30_000;
const CLUSTER_CAUSE = 'cluster';

export type State = Severity | 'pending' | 'good';

export interface Check {
  readonly name: CheckName;
  readonly result?: CheckResult | undefined;
  /** The error of the latest request, which outweighs an earlier result. */
  readonly failure?: (Failure & { readonly status: number }) | undefined;
  /** The time since the result arrived. */
  readonly ageMs: number;
}

export interface Cause extends Problem {
  /** The problems that this one explains, worst first. */
  readonly effects: readonly Problem[];
}

export interface Verdict {
  readonly state: State;
  readonly headline: string;
  /** Worst first. A cause is as severe as its worst effect. */
  readonly causes: readonly Cause[];
  readonly checks: readonly { readonly name: CheckName; readonly state: State; readonly text: string }[];
}

const isStale = ({ result, failure, ageMs }: Check): boolean => !failure && !!result && ageMs > MAX_RESULT_AGE_MS;

function summarizeCheck(check: Check): Verdict['checks'][number] {
  const { name, result, failure } = check;
  if (failure) return { name, state: 'unknown', text: failure.status === 403 ? 'Not allowed' : 'Not checked' };
  if (result === undefined) return { name, state: 'pending', text: 'Checking…' };
  if (isStale(check)) return { name, state: 'unknown', text: 'Out of date' };
  return { name, state: result.problems.toSorted(bySeverity)[0]?.severity ?? 'good', text: result.scope };
}

/** Returns one problem for each reason why checks have no current result. */
function failedChecks(checks: readonly Check[]): Problem[] {
  const namesOf = (those: readonly Check[]) =>
    listText(
      those.map(({ name }) => name),
      those.length,
    );
  const failed = checks.filter(({ failure }) => failure);
  const byReason = Map.groupBy(failed, ({ failure }) => (failure!.status === 503 ? '' : failure!.message));
  const problems = [...byReason.values()].map((those): Problem => {
    const { message, advice = 'The console tries again.' } = those[0]!.failure!;
    const text = `The ${namesOf(those)} could not be checked: ${message}`;
    return { severity: 'unknown', text, nextStep: advice, causes: [CLUSTER_CAUSE] };
  });

  const stale = checks.filter(isStale);
  if (stale.length > 0)
    problems.push({
      severity: 'unknown',
      text: `The ${namesOf(stale)} were last checked ${durationText(stale[0]!.ageMs)} ago.`,
      nextStep: 'The console or the cluster is slow to respond. The page keeps waiting.',
      causes: [CLUSTER_CAUSE],
    });

  if (failed.some(({ name, failure }) => name === 'brokers' && failure!.status === 503))
    problems.push({
      severity: 'critical',
      text: 'The cluster does not respond.',
      nextStep: 'Check that the brokers run and that the console reaches them.',
      ids: [CLUSTER_CAUSE],
    });
  return problems;
}

/** Puts each problem below all its causes. A problem whose cause is itself an effect stays at the top. */
function groupByCause(problems: readonly Problem[]): Cause[] {
  const explains = (cause: Problem, effect: Problem): boolean =>
    cause !== effect && (effect.causes ?? []).some((id) => cause.ids?.includes(id));
  const roots = problems.filter((one) => !problems.some((other) => explains(other, one)));
  return problems
    .filter((one) => !roots.some((root) => explains(root, one)))
    .map((cause): Cause => {
      const effects = roots.includes(cause) ? problems.filter((one) => explains(cause, one)).sort(bySeverity) : [];
      const { severity } = [cause, ...effects].sort(bySeverity)[0]!;
      // What somebody has done on purpose, such as pausing a connector, is no emergency.
      const isIntended = cause.severity === 'notice' && severity === 'critical';
      return { ...cause, severity: isIntended ? 'warning' : severity, effects };
    })
    .sort((a, b) => bySeverity(a, b) || b.effects.length - a.effects.length);
}

export function judgeCluster(given: readonly Check[]): Verdict {
  const found = given.flatMap(({ result, failure }) => (failure ? [] : (result?.problems ?? [])));
  const causes = groupByCause([...found, ...failedChecks(given)]);
  const checks = given.map(summarizeCheck);
  const verdict = (state: State, headline: string): Verdict => ({ state, headline, causes, checks });
  const countOf = (wanted: State): number => checks.filter(({ state }) => state === wanted).length;

  const serious = causes.filter(({ severity }) => severity === 'critical' || severity === 'warning');
  if (serious.length > 0)
    return verdict(
      serious[0]!.severity,
      `${counted(serious.length, 'problem')} ${serious.length === 1 ? 'needs' : 'need'} attention`,
    );
  if (countOf('unknown') > 0)
    return verdict('unknown', `${countOf('unknown')} of ${checks.length} checks could not be completed`);
  if (countOf('pending') > 0) return verdict('pending', 'Checking the cluster…');
  return countOf('good') === checks.length
    ? verdict('good', 'The cluster is healthy')
    : verdict('notice', 'Nothing is urgent');
}
