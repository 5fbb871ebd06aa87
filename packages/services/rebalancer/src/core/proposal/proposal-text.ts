/**
 * Formats a proposal for the terminal: a table of brokers with load bars, the goals before and after, and the moves
 * with their reasons. No line is wider than 80 columns.
 */
import { partitionName, wrapWords } from '@skarab/base';
import { formatBytes, formatCount, formatDuration, formatPercent, formatRate } from '../format.ts';
import type { BrokerLoad, BrokerReport, GoalState, Move, Proposal } from './proposal.ts';

const BAR_WIDTH = 10;
const WIDTH = 80;

interface Column {
  readonly title: string;
  readonly field: keyof BrokerLoad;
  readonly text: (value: number) => string;
  readonly hasBar: boolean;
}

const COLUMNS: readonly Column[] = [
  { title: 'Replicas', field: 'replicas', text: String, hasBar: true },
  { title: 'Leaders', field: 'leaders', text: String, hasBar: true },
  { title: 'Disk', field: 'diskBytes', text: formatBytes, hasBar: true },
  { title: 'In', field: 'bytesIn', text: formatRate, hasBar: false },
  { title: 'Out', field: 'bytesOut', text: formatRate, hasBar: false },
  { title: 'CPU', field: 'cpu', text: formatPercent, hasBar: false },
];

const LOAD_NOTES: Readonly<Record<Proposal['load'], readonly string[]>> = {
  measured: [],
  estimated: ['Rates with ~ are estimated from sizes and offsets, with one consumer for each partition.'],
  none: ['No rates were measured, so only counts and sizes were used.'],
};

/** Returns the lines of the report, without line breaks. Of more than `maxMoves` moves, the largest are listed. */
export function proposalLines(proposal: Proposal, maxMoves: number): string[] {
  const { brokers, goals, moves, load, warnings } = proposal;
  const open = goals.filter(({ before, after }) => before.problems + after.problems > 0);
  const goalRows = open.map(({ name, isHard, before, after }) => [
    name + (isHard ? ' (hard)' : ''),
    stateText(before),
    stateText(after),
    (after.worst ?? before.worst) === undefined ? '' : after.worst ? `still: ${after.worst.text}` : before.worst!.text,
  ]);
  const listed = moves.length > maxMoves ? moves.toSorted((a, b) => copiedBytes(b) - copiedBytes(a)) : moves;
  const moveRows = listed
    .slice(0, maxMoves)
    .map((move) => [partitionName(move), changeText(move), formatBytes(copiedBytes(move)), reasonsText(move)]);

  const sections = [
    [...brokerLines(brokers), ...LOAD_NOTES[load].flatMap((note) => wrapLine(note))],
    open.length === 0 ? [] : explainedTable([['Goal', 'Before', 'After', ''], ...goalRows]),
    open.length === goals.length
      ? []
      : [`Met before and after: ${goals.length - open.length} of ${formatCount(goals.length, 'goal')}.`],
    moveRows.length === 0 ? [] : explainedTable([['Partition', 'Change', 'Copies', ''], ...moveRows]),
    moves.length > maxMoves && maxMoves > 0
      ? [`… and ${formatCount(moves.length - maxMoves, 'further move')}, none of them larger.`]
      : [],
    warnings.flatMap((warning) => wrapLine(warning, '! ')),
    wrapLine(summaryText(proposal)),
  ];
  return sections.filter((lines) => lines.length > 0).flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]));
}

/**
 * Returns the table of brokers. In a bar, `█` is load that stays, `▒` is load that is added, and `░` is load that is
 * removed.
 */
export function brokerLines(brokers: readonly BrokerReport[]): string[] {
  const largest = COLUMNS.map(({ field }) =>
    brokers.reduce((most, { before, after }) => Math.max(most, before[field], after[field]), 0),
  );
  const rows = brokers.map((broker) => [
    `${broker.id}${broker.isAlive ? '' : ' (dead)'}`,
    broker.rack ?? '-',
    ...COLUMNS.map(({ field, text, hasBar }, index) => {
      const before = broker.before[field];
      const after = broker.after[field];
      const change = text(before) === text(after) ? text(before) : `${text(before)} → ${text(after)}`;
      return hasBar ? `${bar(before, after, largest[index]!)} ${change}` : (broker.isEstimated ? '~' : '') + change;
    }),
  ]);
  return splitTable([['Broker', 'Rack', ...COLUMNS.map(({ title }) => title)], ...rows]);
}

function bar(before: number, after: number, largest: number): string {
  const [old, next] = [before, after].map((value) => Math.round((value * BAR_WIDTH) / Math.max(largest, 1))) as [
    number,
    number,
  ];
  return ('█'.repeat(Math.min(old, next)) + (next > old ? '▒' : '░').repeat(Math.abs(next - old))).padEnd(
    BAR_WIDTH,
    '·',
  );
}

const stateText = ({ problems }: GoalState): string => (problems === 0 ? 'met' : formatCount(problems, 'problem'));

const copiedBytes = ({ size, copies }: Move): number => size * copies.length;

const reasonsText = ({ reasons }: Move): string => reasons.map(({ text }) => text).join('; ');

function changeText({ from, to, oldLeader, leader, copies }: Move): string {
  return [
    ...(from.join() === to.join() ? [] : [`${from.join()} → ${to.join()}`]),
    ...(oldLeader === leader ? [] : [`leader ${oldLeader} → ${leader}`]),
    ...copies.filter(({ brokerId }) => from.includes(brokerId)).map(({ brokerId, path }) => `${brokerId} → ${path}`),
  ].join(', ');
}

function summaryText({ moves, totals, goals, unknownReplicas = 0 }: Proposal): string {
  const { replicaMoves, replicaBytes, diskMoves, diskBytes, leaderMoves, estimatedMs } = totals;
  if (moves.length === 0 && unknownReplicas > 0)
    return `There is nothing to move, but the balance is unknown, because the proposal leaves out ${formatCount(unknownReplicas, 'replica')}.`;
  if (moves.length === 0)
    return goals.every(({ after }) => after.problems === 0)
      ? 'All goals are met. There is nothing to move.'
      : 'No move that this operation allows would improve a goal. There is nothing to move.';
  const parts = [
    ...(replicaMoves === 0 ? [] : [`${formatCount(replicaMoves, 'new replica')} (${formatBytes(replicaBytes)})`]),
    ...(diskMoves === 0 ? [] : [`${formatCount(diskMoves, 'move')} between disks (${formatBytes(diskBytes)})`]),
    ...(leaderMoves === 0 ? [] : [`${formatCount(leaderMoves, 'change')} of leaders only`]),
  ];
  const details = parts.length === 0 ? '' : `: ${parts.join(', ')}`;
  return `${formatCount(moves.length, 'partition')} would change${details}. That takes about ${formatDuration(estimatedMs)}.`;
}

/** Wraps a text at 80 columns. The first line starts with `prefix`, and the others are indented as far. */
export function wrapLine(text: string, prefix = ''): string[] {
  const width = WIDTH - prefix.length;
  // Also break a word that is longer than a line, as a topic name can be.
  const lines = wrapWords(text, width).flatMap((line) => line.match(new RegExp(`.{1,${width}}`, 'g')) ?? ['']);
  return lines.map((line, index) => (index === 0 ? prefix : ' '.repeat(prefix.length)) + line);
}

/** Divides the columns among as many tables as the width requires. Each table repeats the first column. */
function splitTable(rows: readonly (readonly string[])[]): string[] {
  const count = rows[0]!.length;
  const upTo = (end: number): string[] => table(rows.map((row) => row.slice(0, end)));
  let end = count;
  while (end > 2 && upTo(end).some((line) => line.length > WIDTH)) end--;
  const lines = upTo(end).flatMap((line) => (line.length > WIDTH ? wrapLine(line) : line));
  return end === count ? lines : [...lines, '', ...splitTable(rows.map((row) => [row[0]!, ...row.slice(end)]))];
}

/** Returns a table whose last column is an explanation, which is printed below its row. */
function explainedTable(rows: readonly (readonly string[])[]): string[] {
  return table(rows.map((row) => row.slice(0, -1))).flatMap((line, index) => [
    ...(line.length > WIDTH ? wrapLine(line.replace(/ +/g, ' ')) : [line]),
    ...(rows[index]!.at(-1) === '' ? [] : wrapLine(rows[index]!.at(-1)!, '    ')),
  ]);
}

function table(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]!.map((_, column) => rows.reduce((most, row) => Math.max(most, row[column]!.length), 0));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column]!))
      .join('  ')
      .trimEnd(),
  );
}
