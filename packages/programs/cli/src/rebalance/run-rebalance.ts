/** The interactive flow of `skarab rebalance`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { KafkaError, messageOf, nearest, sleep, systemClock } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { type ProgramContext, Progress, UsageError } from '@skarab/command-line';
import { readClientProperties } from '@skarab/command-line/client-properties';
import { misspelledName } from '@skarab/config';
import { readSettings } from '@skarab/config/settings';
import {
  ADJUSTABLE,
  checkIgnoredSettings,
  clientProperties,
  type ExecutionStatus,
  engineSettings,
  formatProgress,
  formatStatus,
  hasEffect,
  hasEnded,
  type Proposal,
  parsePlan,
  proposalLines,
  RebalanceError,
  type RebalanceRequest,
  Rebalancer,
  type RunningExecution,
  readCapacityFile,
  wrapLine,
} from '@skarab/rebalancer/engine';
import { type Control, formatApplyCommand, parseOverrides, type Task, type Values } from './rebalance-options.ts';

const LISTED_MOVES = 20;
const REDRAW_MS = 200;
const CAPACITY_FILE = 'capacity.config.file';
const SETTING_NAMES = [...Object.values(engineSettings).map(({ kafkaName }) => kafkaName), CAPACITY_FILE];
/** What can undo a successful removal, by operation. */
const AFTER_REMOVAL: Readonly<Record<string, string>> = {
  'remove-brokers':
    'New topics can still get replicas on a removed broker, until you cordon it (cordoned.log.dirs=*) or unregister it.',
  'remove-disks':
    'New topics and later proposals can fill an emptied disk again, until you add it to cordoned.log.dirs or take it out of log.dirs.',
};
const SAMPLE_MS = 10_000;

/** Resolves with the exit code. */
export async function runRebalance(task: Task, values: Values, context: ProgramContext): Promise<number> {
  try {
    return await runTask(task, values, context);
  } catch (error) {
    if (!(error instanceof RebalanceError)) throw error;
    const [first, ...others] = error.message.split('\n');
    context.stderr.write(`${[...wrapLine(`skarab rebalance: ${first}`), ...others].join('\n')}\n`);
    const named = first!.match(/[a-z]+(\.[a-z]+)+/g)?.findLast((word) => SETTING_NAMES.includes(word));
    if (named !== undefined) context.stderr.write(`To change that setting, add: --set ${named}=VALUE\n`);
    return 1;
  }
}

async function runTask(task: Task, values: Values, context: ProgramContext): Promise<number> {
  const wanted = typeof task === 'object' && 'plan' in task ? readPlan(task.plan) : task;
  const saved = typeof wanted === 'object' && 'moves' in wanted ? wanted : undefined;
  const { rebalancer: opened, address } = openRebalancer(values, context, saved);
  await using rebalancer = opened;
  const interrupted = context.endRequested.then(() => undefined);
  if (wanted === 'adjust') return await adjust(rebalancer, values, context);
  if (wanted === 'status' || wanted === 'stop' || wanted === 'resume')
    return await control(wanted, rebalancer, values, context);

  const proposal = await Promise.race([obtainProposal(wanted, rebalancer, values, context), interrupted]);
  if (proposal === undefined) return 1;

  const lines = values.json
    ? [JSON.stringify(proposal)]
    : proposalLines(proposal, values.verbose ? Infinity : LISTED_MOVES);
  context.stdout.write(`${lines.join('\n')}\n`);
  if (values.save !== undefined) return savePlan(proposal, values.save, values, context);
  if (!hasEffect(proposal) || values['dry-run'] || (values.json && !values.yes)) return 0;

  await refuseIfOpen(rebalancer);
  if (!values.yes && !(await Promise.race([isConfirmed(proposal, address, context), interrupted]))) {
    context.stdout.write('Nothing was moved.\n');
    return 0;
  }

  const origin = { client: `${context.env['USER'] ?? userInfo().username}@${hostname()}`, reason: 'skarab rebalance' };
  return await follow(await rebalancer.execute(proposal, { origin }), rebalancer, values, context);
}

async function obtainProposal(
  wanted: RebalanceRequest | Proposal | 'undo',
  rebalancer: Rebalancer,
  { observe }: Values,
  { stderr, endRequested }: ProgramContext,
): Promise<Proposal> {
  if (wanted === 'undo') return rebalancer.proposeUndo();
  if ('moves' in wanted) {
    await rebalancer.executions.checkPreconditions(wanted);
    return wanted;
  }

  const progress = new Progress(stderr);
  const ended = new AbortController();
  void endRequested.then(() => ended.abort());
  const totalMs = Number(observe ?? 0) * 1000;
  const endMs = systemClock.monotonicMs() + totalMs;
  const leftMs = (): number => Math.max(0, endMs - systemClock.monotonicMs());
  while (leftMs() > 0 && !ended.signal.aborted) {
    await rebalancer.sample();
    progress.show(`Measuring the traffic: ${Math.ceil(leftMs() / 1000)} s left`, 1 - leftMs() / totalMs);
    await sleep(systemClock, Math.min(SAMPLE_MS, leftMs()), ended.signal);
  }
  progress.clear();
  return rebalancer.propose(wanted);
}

function readPlan(path: string): Proposal {
  let json: string;
  try {
    json = readFileSync(path, 'utf8');
  } catch (error) {
    throw new UsageError(`cannot read the plan: ${messageOf(error)}`);
  }
  return parsePlan(json);
}

function savePlan(proposal: Proposal, path: string, values: Values, { stderr }: ProgramContext): number {
  try {
    writeFileSync(path, `${JSON.stringify(proposal, null, 2)}\n`);
  } catch (error) {
    throw new UsageError(`cannot save the plan: ${messageOf(error)}`);
  }
  stderr.write(`The plan is saved. To execute it, run:\n  ${formatApplyCommand(path, values)}\n`);
  return 0;
}

async function adjust(rebalancer: Rebalancer, values: Values, { stdout }: ProgramContext): Promise<number> {
  const nameOf = (key: (typeof ADJUSTABLE)[number]): string => engineSettings[key].kafkaName;
  const given = new Map(parseOverrides(values));
  const keys = ADJUSTABLE.filter((key) => given.has(nameOf(key)));
  if (keys.length === 0) throw new UsageError('expected: skarab rebalance adjust --throttle BYTES, or --concurrency N');

  const limits = await rebalancer.adjust(Object.fromEntries(keys.map((key) => [key, rebalancer.settings[key]])));
  const entries = ADJUSTABLE.map((key) => [nameOf(key), limits[key]]);
  const lines = ['The execution now has these limits:', ...entries.map((entry) => `  ${entry.join('=')}`)];
  stdout.write(`${values.json ? JSON.stringify(Object.fromEntries(entries)) : lines.join('\n')}\n`);
  return 0;
}

/** The settings of a `saved` plan override the file, and the options override both. */
function openRebalancer(values: Values, { stderr }: ProgramContext, saved: Proposal | undefined) {
  const overrides = parseOverrides(values);
  for (const [name] of overrides) {
    if (SETTING_NAMES.includes(name)) continue;
    const similar = nearest(name, SETTING_NAMES);
    throw new UsageError(`unknown setting '${name}'${similar === undefined ? '' : `; did you mean ${similar}?`}`);
  }
  const file = readClientProperties(values.config);
  checkIgnoredSettings(file);
  for (const name of file.keys()) {
    const meant = misspelledName(name, SETTING_NAMES);
    if (meant !== undefined) stderr.write(`${name} has no effect; did you mean ${meant}?\n`);
  }
  const client = new Map([...clientProperties(file), ...readClientProperties(values['command-config'])]);
  if (values['bootstrap-server'] !== undefined) client.set('bootstrap.servers', values['bootstrap-server']);
  const settings = readSettings(
    engineSettings,
    new Map([...file, ...Object.entries(saved?.settings ?? {}), ...overrides]),
  );
  const capacities = readCapacityFile(new Map([...file, ...overrides]).get(CAPACITY_FILE) ?? '');
  const onLeaseWait = (waitMs: number): void =>
    void stderr.write(`Waiting up to ${Math.ceil(waitMs / 1000)} s for the lease of another rebalancer to expire.\n`);
  const rebalancer = new Rebalancer({ kafka: Kafka.fromProperties(client), settings, capacities, onLeaseWait });
  return { rebalancer, address: client.get('bootstrap.servers')! };
}

/**
 * Fails if another execution is unfinished, so that the user is not asked to confirm a proposal that cannot run.
 *
 * @throws RebalanceError BUSY.
 */
async function refuseIfOpen({ executions }: Rebalancer): Promise<void> {
  // Ignore errors in reading the state topic here. Starting the execution reports them.
  const status = (await executions.latest().catch(() => undefined))?.status;
  if (status === undefined || hasEnded(status)) return;
  const advice = 'Another execution has not ended. Wait for its end, resume it, or stop it.';
  throw new RebalanceError('BUSY', [advice, ...statusLines(status)].join('\n'));
}

async function isConfirmed(
  { moves, preconditions }: Proposal,
  address: string,
  { stdout, readLines }: ProgramContext,
): Promise<boolean> {
  const action = moves.length > 0 ? 'Execute this proposal on' : 'Remember this request for later proposals of';
  const question = wrapLine(`${action} the cluster ${preconditions.clusterId} at ${address}?`);
  stdout.write(`\n${question.join('\n')}\nType yes to go on.\n`);
  for await (const line of readLines()) return /^y(es)?$/i.test(line.trim());
  return false;
}

async function control(
  word: Exclude<Control, 'undo' | 'adjust'>,
  rebalancer: Rebalancer,
  values: Values,
  context: ProgramContext,
): Promise<number> {
  const { executions } = rebalancer;
  const wasOpen = word === 'stop' && (await executions.stop());
  if (word !== 'status') {
    // Stopping an execution needs a running rebalancer that cancels its moves. If the rebalancer that started the moves
    // is dead, this process takes the execution over.
    const running = await executions.resume().catch((error: unknown) => {
      if (word === 'stop' && error instanceof RebalanceError && error.code === 'BUSY') return undefined;
      throw error;
    });
    if (running !== undefined) {
      const code = await follow(running, rebalancer, values, context);
      return word === 'stop' && running.status().state === 'stopped' ? 0 : code;
    }
  }

  const status = (await executions.latest())?.status;
  if (word !== 'status' && status !== undefined && hasEnded(status) && !wasOpen)
    context.stderr.write(`There is nothing to ${word}. The latest execution has ended before.\n`);
  if (status !== undefined && !values.json) context.stdout.write(`${originLines(status).join('\n')}\n`);
  report(status, values, context);
  return word !== 'stop' && status?.state === 'failed' ? 1 : 0;
}

/** Shows the progress of an execution until it ends. A signal to the process stops the execution. */
async function follow(
  running: RunningExecution,
  { executions }: Rebalancer,
  values: Values,
  context: ProgramContext,
): Promise<number> {
  const progress = new Progress(context.stderr);
  const ended = new AbortController();
  void context.endRequested.then(async () => {
    if (ended.signal.aborted) return;
    progress.print('Stopping, and taking back the moves in flight.');
    progress.print('After a second Ctrl+C, run: skarab rebalance stop');
    await executions.stop().catch((error: Error) => progress.print(`Cannot stop: ${error.message}`));
  });

  const outcome = running.ended.finally(() => ended.abort());
  outcome.catch(() => {});
  const shown = new Set<string>();
  while (!ended.signal.aborted) {
    const status = running.status();
    const { bytes, copiedBytes, moves, done } = status.progress;
    if (!hasEnded(status)) {
      for (const note of status.notes) {
        // Ignore the numbers, so that a note is not repeated whenever a rate in it changes.
        const kind = note.replace(/[\d.]+ \w*B/g, '');
        if (shown.has(kind)) continue;
        shown.add(kind);
        progress.clear();
        context.stderr.write(`${wrapLine(note, '! ').join('\n')}\n`);
      }
      progress.show(formatProgress(status), bytes === 0 ? done / Math.max(1, moves) : copiedBytes / bytes);
    }
    await sleep(systemClock, REDRAW_MS, ended.signal);
  }

  progress.clear();
  const status = await outcome.catch((error: unknown) => {
    const isTakenOver = error instanceof KafkaError && error.code === 'LEASE_LOST';
    context.stderr.write(
      isTakenOver
        ? 'To see how the execution stands, run: skarab rebalance status\n'
        : 'The execution has not ended. To continue it, run: skarab rebalance resume\n',
    );
    throw error;
  });
  report(status, values, context);
  return status.state === 'succeeded' ? 0 : 1;
}

const originLines = ({ operation, origin, startedMs }: ExecutionStatus): string[] =>
  wrapLine(`${operation}, started by ${origin.client} at ${new Date(startedMs).toISOString()} (${origin.reason})`);

const statusLines = (status: ExecutionStatus): string[] => [
  ...wrapLine(formatStatus(status)),
  ...status.notes.flatMap((note) => wrapLine(note, '! ')),
  ...(status.state === 'succeeded' && status.operation in AFTER_REMOVAL
    ? wrapLine(AFTER_REMOVAL[status.operation]!, '! ')
    : []),
];

function report(status: ExecutionStatus | undefined, { json }: Values, { stdout }: ProgramContext): void {
  const lines = status === undefined ? ['There has been no execution.'] : statusLines(status);
  stdout.write(`${json ? JSON.stringify(status ?? null) : lines.join('\n')}\n`);
}
