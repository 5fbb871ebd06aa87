/**
 * The health panel of the overview: it runs the health checks and lists their problems. A check that could not run is
 * never shown as healthy.
 */
import type { CheckName, CheckResult, Problem } from '../../src/api/health.ts';
import { urlOf } from '../shared/api.ts';
import { counted, words } from '../shared/format.ts';
import { Icon, type IconName } from '../shared/icon.tsx';
import { type Loaded, useLoaded } from '../shared/loaded.ts';
import { linkTo } from '../shared/route.ts';
import { useCluster } from '../shared/session.ts';

const CHECKS: readonly CheckName[] = [
  'brokers',
  'quorum',
  'partitions',
  'disks',
  'groups',
  'transactions',
  'connectors',
];
const SEVERITIES = ['critical', 'warning', 'notice'] as const;

interface Check extends Loaded<CheckResult> {
  readonly name: CheckName;
}

const problemsOf = ({ data, failure }: Check): readonly Problem[] => (failure ? [] : (data?.problems ?? []));
const worstOf = (problems: readonly Problem[]) =>
  SEVERITIES.find((one) => problems.some(({ severity }) => severity === one));

function stateOf(check: Check): readonly [IconName, string] {
  if (check.failure) return ['unknown', check.failure.status === 403 ? 'Not allowed' : 'Not checked'];
  if (check.data === undefined) return ['pending', 'Checking…'];
  const worst = worstOf(check.data.problems);
  return [worst ?? 'good', check.data.scope];
}

const isUnreachable = ({ failure }: Check): boolean => failure?.status === 503;

function summarize(checks: readonly Check[]): readonly [IconName, string] {
  if (checks.some((check) => check.name === 'brokers' && isUnreachable(check)))
    return ['critical', 'The cluster does not respond'];
  const problems = checks.flatMap(problemsOf);
  const serious = problems.filter(({ severity }) => severity !== 'notice').length;
  const failed = checks.filter(({ failure }) => failure).length;
  if (serious > 0)
    return [worstOf(problems)!, `${counted(serious, 'problem')} ${serious === 1 ? 'needs' : 'need'} attention`];
  if (failed > 0) return ['unknown', `${failed} of ${checks.length} checks could not be made`];
  if (checks.some(({ data }) => data === undefined)) return ['pending', 'Checking the cluster…'];
  return problems.length > 0 ? ['notice', 'Nothing is urgent'] : ['good', 'The cluster is healthy'];
}

function ProblemRow({ problem: { severity, text, nextStep, link } }: { readonly problem: Problem }) {
  // Show only the text up to the first colon in bold. The rest is a quoted error message, which may be long.
  const [summary, quote] = text.split(/(?<=:) (.*)/s);

  return (
    <li>
      <Icon name={severity} />
      <div>
        <span class="visually-hidden">{words(severity)}: </span>
        <strong>{summary}</strong> {quote}
        <p>{nextStep}</p>
      </div>
      {link && (
        <a
          class="button"
          href={linkTo(link.name === undefined ? ['brokers'] : [`${link.to.replace(/s$/, '')}s`, link.name])}
        >
          Open {link.to}
        </a>
      )}
    </li>
  );
}

/** Renders the checks that could not run, with one row for each distinct reason. */
function failedRows(checks: readonly Check[]) {
  const byReason = Map.groupBy(
    checks.filter(({ failure }) => failure),
    (check) => (isUnreachable(check) && check.failure!.advice) || check.failure!.message,
  );
  return [...byReason].map(([reason, those]) => (
    <li key={reason}>
      <Icon name="unknown" />
      <div>
        <strong>The {new Intl.ListFormat('en').format(those.map(({ name }) => name))} could not be checked.</strong>
        <p>{those[0]!.failure!.message}</p>
        <p>{those[0]!.failure!.advice}</p>
      </div>
    </li>
  ));
}

export function Health() {
  const { hasConnect } = useCluster();
  const checks = CHECKS.filter((name) => hasConnect || name !== 'connectors').map(
    // Calling a hook in a loop is safe here, because the list of checks never changes for a cluster.
    (name): Check => ({ name, ...useLoaded<CheckResult>(urlOf(['health', name]), 10_000) }),
  );
  const problems = checks
    .flatMap(problemsOf)
    .sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  const [icon, summary] = summarize(checks);

  return (
    <section class="card health">
      <h2 aria-live="polite">
        <Icon name={icon} />
        {summary}
      </h2>
      <ul class="problems">
        {problems.map((problem, index) => (
          <ProblemRow key={index} problem={problem} />
        ))}
        {failedRows(checks)}
      </ul>
      <ul class="checks" aria-label="Checks">
        {checks.map((check) => {
          const [state, text] = stateOf(check);
          return (
            <li key={check.name}>
              <span>
                <Icon name={state} />
                {words(check.name)}
                <span class="visually-hidden">: {state}</span>
              </span>
              <small>{text}</small>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
