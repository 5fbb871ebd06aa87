/** The interactive flow of `skarab rebalance`. */
import { userInfo } from 'node:os';
import { nearest, sleep, systemClock } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { type ProgramContext, Progress, UsageError } from '@skarab/command-line';
import { readClientProperties } from '@skarab/command-line/client-properties';
import { misspelledName } from '@skarab/config';
import { readSettings } from '@skarab/config/settings';
import {
  checkIgnoredSettings,
  clientProperties,
  type ExecutionStatus,
  engineSettings,
  formatStatus,
  hasEnded,
  proposalLines,
  RebalanceError,
  type RebalanceRequest,
  Rebalancer,
  type RunningExecution,
} from '@skarab/rebalancer/engine';
import { type Control, parseOverrides, type Values } from './rebalance-options.ts';

const LISTED_MOVES = 20;
const REDRAW_MS = 200;

/** Resolves with the exit code. */
export async function runRebalance(
  request: RebalanceRequest | Control,
  values: Values,
  context: ProgramContext,
): Promise<number> {
  await using rebalancer = openRebalancer(values, context);
  const interrupted = context.endRequested.then(() => undefined);
  if (request === 'status' || request === 'stop' || request === 'resume')
    return await control(request, rebalancer, values, context);

  const proposing = request === 'undo' ? rebalancer.proposeUndo() : rebalancer.propose(request);
  const proposal = await Promise.race([proposing, interrupted]);
  if (proposal === undefined) return 1;

  const lines = values.json
    ? [JSON.stringify(proposal)]
    : proposalLines(proposal, values.verbose ? Infinity : LISTED_MOVES);
  context.stdout.write(`${lines.join('\n')}\n`);
  if (proposal.moves.length === 0 || values['dry-run'] || (values.json && !values.yes)) return 0;

  await refuseIfOpen(rebalancer);
  if (!values.yes && !(await Promise.race([isConfirmed(context), interrupted]))) {
    context.stdout.write('Nothing was moved.\n');
    return 0;
  }

  const origin = { client: context.env['USER'] ?? String(userInfo().uid), reason: 'skarab rebalance' };
  return await follow(await rebalancer.execute(proposal, { origin }), rebalancer, values, context);
}

function openRebalancer(values: Values, { stderr }: ProgramContext): Rebalancer {
  const overrides = parseOverrides(values);
  const names = Object.values(engineSettings).map(({ kafkaName }) => kafkaName);
  for (const [name] of overrides) {
    if (names.includes(name)) continue;
    const similar = nearest(name, names);
    throw new UsageError(`unknown setting '${name}'${similar === undefined ? '' : `; did you mean ${similar}?`}`);
  }
  const file = readClientProperties(values.config);
  checkIgnoredSettings(file);
  for (const name of file.keys()) {
    const meant = misspelledName(name, names);
    if (meant !== undefined) stderr.write(`${name} has no effect; did you mean ${meant}?\n`);
  }
  const client = new Map([...clientProperties(file), ...readClientProperties(values['command-config'])]);
  if (values['bootstrap-server'] !== undefined) client.set('bootstrap.servers', values['bootstrap-server']);
  const settings = readSettings(engineSettings, new Map([...file, ...overrides]));
  return new Rebalancer({ kafka: Kafka.fromProperties(client), settings });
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

async function isConfirmed({ stdout, readLines }: ProgramContext): Promise<boolean> {
  stdout.write('\nExecute this proposal? Type yes to go on.\n');
  for await (const line of readLines()) return /^y(es)?$/i.test(line.trim());
  return false;
}

async function control(
  word: Exclude<Control, 'undo'>,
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
  report(status, values, context);
  return 0;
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
    progress.print('Stopping, and taking back the moves in flight. After a second Ctrl+C, run: skarab rebalance stop');
    await executions.stop().catch((error: Error) => progress.print(`Cannot stop: ${error.message}`));
  });

  const outcome = running.ended.finally(() => ended.abort());
  outcome.catch(() => {});
  while (!ended.signal.aborted) {
    const status = running.status();
    const { bytes, copiedBytes, moves, done } = status.progress;
    if (!hasEnded(status)) progress.show(formatStatus(status), bytes === 0 ? done / moves : copiedBytes / bytes);
    await sleep(systemClock, REDRAW_MS, ended.signal);
  }

  progress.clear();
  const status = await outcome.catch((error: unknown) => {
    context.stderr.write('The execution has not ended. To continue it, run: skarab rebalance resume\n');
    throw error;
  });
  report(status, values, context);
  return status.state === 'succeeded' ? 0 : 1;
}

const statusLines = (status: ExecutionStatus): string[] => [
  formatStatus(status),
  ...status.notes.map((note) => `! ${note}`),
];

function report(status: ExecutionStatus | undefined, { json }: Values, { stdout }: ProgramContext): void {
  const lines = status === undefined ? ['There has been no execution.'] : statusLines(status);
  stdout.write(`${json ? JSON.stringify(status ?? null) : lines.join('\n')}\n`);
}
