/** `skarab replicate status`, `failover`, `failback` and `recopy`: runs one of them, and prints its result. */
import { wrapWords } from '@skarab/base';
import { type ProgramContext, Progress } from '@skarab/command-line';
import {
  type FailoverReport,
  type FlowStatus,
  failback,
  failover,
  type GroupPlan,
  type OperationOptions,
  type RecopyReport,
  readStatus,
  recopy,
} from '@skarab/replicator';
import { formatTable } from './table.ts';

const COLUMNS = 80;
const REPEAT_WAITS_MS = 5000;

const GROUP_STATES: Readonly<Record<GroupPlan['state'], string>> = {
  ready: 'ready',
  active: 'ready once its members stop',
  ahead: 'has read records that are not replicated',
  untranslated: 'would read a partition from its start',
  skips: 'would skip records that the copy lacks',
  moved: 'has members in the target',
  checkpoint: 'continues at its last checkpoint',
};

const paragraphs = (sentences: readonly string[]): string =>
  sentences.map((one) => `${wrapWords(one, COLUMNS).join('\n')}\n`).join('');

function formatTopics({ topics }: Pick<FlowStatus, 'topics'>): string {
  const rows = topics.map(({ topic, remoteTopic, partitions, lag, lagMs }) =>
    [topic, remoteTopic, partitions, lag ?? 'unknown', lagMs === null ? 'unknown' : `${Math.ceil(lagMs / 1000)} s`].map(
      String,
    ),
  );
  return rows.length === 0 ? '' : `\n${formatTable(['TOPIC', 'COPY', 'PARTITIONS', 'LAG', 'AGE'], rows)}`;
}

function formatGroups({ groups }: Pick<FlowStatus, 'groups'>): string {
  const rows = groups.map(({ groupId, state }) => [groupId, GROUP_STATES[state]]);
  return rows.length === 0 ? '' : `\n${formatTable(['GROUP', 'STATE'], rows)}`;
}

function formatMoves({ flow, groups }: FailoverReport): string {
  const target = flow.split('->')[1];
  const rows = groups
    .filter(({ state }) => state !== 'moved')
    .flatMap(({ groupId, offsets }) =>
      offsets.map(({ topic, partition, previous, offset }) => [
        groupId,
        `${topic}-${partition}`,
        `${previous ?? '-'}`,
        `${offset}`,
      ]),
    );
  return rows.length === 0
    ? ''
    : `\n${formatTable(['GROUP', 'PARTITION', `IN ${target} BEFORE`, `IN ${target} AFTER`], rows)}`;
}

function formatStatus(status: FlowStatus): string {
  const { flow, problems } = status;
  return `${flow}: ${problems.length === 0 ? 'healthy' : 'needs attention'}\n${paragraphs(problems)}${formatTopics(status)}${formatGroups(status)}`;
}

function formatSwitch(report: FailoverReport): string {
  const { flow, isDone, waits, notes, groups } = report;
  const target = flow.split('->')[1];
  const end = isDone
    ? [`Done. Start the applications with the address of ${target}.`]
    : [`This was a dry run, so nothing has changed.${waits.length > 0 ? ' The switch would wait:' : ''}`, ...waits];
  const special = { groups: groups.filter(({ state }) => state !== 'ready') };
  return `${flow}\n${formatTopics(report)}${formatMoves(report)}${formatGroups(special)}\n${paragraphs([...notes, ...end])}`;
}

function formatRecopy({ topics, notes, isDone }: RecopyReport): string {
  const rows = topics.map(({ topic, deleted, copied }) => [topic, `${deleted}`, `${copied}`]);
  const end = isDone
    ? 'Done. The replicator fills the copies again; skarab replicate status shows its lag.'
    : `This was a dry run, so nothing has changed.${notes.length > 0 ? ' The recopy needs --force.' : ''}`;
  return `${formatTable(['COPY', 'OFFSETS DELETED', 'OFFSETS TO COPY'], rows)}\n${paragraphs([...notes, end])}`;
}

/** Resolves with the exit code. That of `status` is 1 if a flow needs attention. */
export async function runOperation(
  name: string,
  given: OperationOptions,
  { topics, isJson }: { readonly topics: readonly string[]; readonly isJson: boolean },
  { stdout, stderr, endRequested }: ProgramContext,
): Promise<number> {
  const interrupted = new AbortController();
  void endRequested.then(() =>
    interrupted.abort(new Error(`Interrupted. Run skarab replicate ${name} again to continue.`)),
  );
  const progress = new Progress(stderr);
  let shown = { gist: '', atMs: 0 };
  const onWait = (reasons: readonly string[]): void => {
    const text = reasons.length === 0 ? 'Checking that nothing changes any more.' : reasons.join(' ');
    const gist = text.replace(/\d+/g, '');
    if (gist === shown.gist && Date.now() - shown.atMs < REPEAT_WAITS_MS) return;
    shown = { gist, atMs: Date.now() };
    progress.print(text);
  };
  const options = { ...given, signal: interrupted.signal, onWait };
  const print = <Result>(result: Result, format: (result: Result) => string): void =>
    void stdout.write(isJson ? `${JSON.stringify(result, null, 2)}\n` : format(result));

  if (name === 'status') {
    const flows = await readStatus(options);
    print(flows, () => flows.map(formatStatus).join('\n'));
    return flows.some(({ problems }) => problems.length > 0) ? 1 : 0;
  }

  if (name === 'recopy') print(await recopy(options, topics), formatRecopy);
  else print(await (name === 'failover' ? failover : failback)(options), formatSwitch);
  return 0;
}
