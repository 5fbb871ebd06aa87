/** Reads a saved proposal. People can edit the file, so everything that an execution relies on is validated. */
import { checkVersion, partitionName } from '@skarab/base';
import * as v from 'valibot';
import { invalidRequest } from '../rebalance-error.ts';
import { addedBy, type Move, type Proposal } from './proposal.ts';

const WHOLE = v.pipe(v.number(), v.integer(), v.minValue(0));
const AMOUNT = v.pipe(v.number(), v.minValue(0));
const IDS = v.array(WHOLE);
const NAMES = v.array(v.string());
const DISKS = v.array(v.object({ brokerId: WHOLE, path: v.string() }));
const REPLICAS = v.pipe(
  IDS,
  v.check((ids) => ids.length > 0 && new Set(ids).size === ids.length, 'expected different broker IDs'),
);
const NUMBERS = v.record(v.string(), v.number());
const GOAL_STATE = v.object({ problems: WHOLE });

const PLAN = v.object({
  // The version comes first, so that it is in the output even if a later field is invalid.
  version: v.optional(v.unknown()),
  operation: v.string(),
  namedBrokers: IDS,
  emptied: v.array(v.object({ brokerId: WHOLE, path: v.optional(v.string()) })),
  replicationFactors: NUMBERS,
  sparedPartitions: NAMES,
  preconditions: v.object({
    clusterId: v.string(),
    liveBrokers: v.record(v.string(), v.nullable(v.string())),
    removedBrokers: IDS,
    demotedBrokers: IDS,
    assignments: v.record(v.string(), v.tuple([WHOLE, WHOLE])),
  }),
  settings: v.record(v.string(), v.string()),
  moves: v.array(
    v.object({
      topic: v.string(),
      topicId: v.string(),
      partition: WHOLE,
      from: REPLICAS,
      to: REPLICAS,
      oldLeader: v.number(),
      leader: v.number(),
      copies: DISKS,
      drops: DISKS,
      size: AMOUNT,
      bytesIn: AMOUNT,
      reasons: v.array(v.object({ text: v.string() })),
    }),
  ),
  totals: NUMBERS,
  goals: v.array(v.object({ name: v.string(), before: GOAL_STATE, after: GOAL_STATE })),
  brokers: v.array(
    v.object({ id: WHOLE, host: v.string(), rack: v.nullable(v.string()), before: NUMBERS, after: NUMBERS }),
  ),
  load: v.picklist(['measured', 'estimated', 'none']),
  excludedTopics: NAMES,
  excludedBrokers: IDS,
  demotedBrokers: IDS,
  warnings: NAMES,
});

const EDITED = 'The moves of this plan have been edited. Its brokers, goals and totals still describe the original.';

/**
 * @throws RebalanceError if the JSON is no valid proposal.
 * @throws NewerFormatError
 */
export function parsePlan(json: string): Proposal {
  const reject = (problem: string): never => {
    throw invalidRequest(
      `The file is not a valid plan: ${problem}. Only a file from skarab rebalance --save can be applied`,
    );
  };

  const { issues, output } = v.safeParse(v.pipe(v.string(), v.parseJson(), PLAN), json, { abortEarly: true });
  checkVersion('rebalance-plan', (output as { version?: unknown } | null)?.version, 'the plan');
  if (issues !== undefined) reject(`${v.getDotPath(issues[0]) ?? 'its content'}: ${issues[0].message}`);

  const proposal: Proposal = JSON.parse(json);
  const names = new Set<string>();
  for (const move of proposal.moves) {
    const problem = names.has(partitionName(move)) ? 'is listed twice' : findContradiction(move);
    if (problem !== undefined) reject(`${partitionName(move)} ${problem}`);
    names.add(partitionName(move));
  }
  return matchesTotals(proposal) ? proposal : { ...proposal, warnings: [...proposal.warnings, EDITED] };
}

function matchesTotals({ moves, totals }: Proposal): boolean {
  const copies = moves.reduce((sum, move) => sum + move.copies.length, 0);
  const reorders = moves.filter(({ copies, from, to }) => copies.length === 0 && from.length === to.length);
  return copies === totals.replicaMoves + totals.diskMoves && reorders.length === totals.leaderMoves;
}

function findContradiction(move: Move): string | undefined {
  const { to, copies, leader, oldLeader } = move;
  const receivers = copies.map(({ brokerId }) => brokerId);
  if (addedBy(move).some((id) => !receivers.includes(id)) || receivers.some((id) => !to.includes(id)))
    return 'has copies that do not match its new replicas';
  return leader === oldLeader || leader === to[0] ? undefined : 'has a new leader that is not its first replica';
}
