/**
 * Chooses the calls of a run and the faults that are tested at them.
 */
import { type Random, seededRandom } from '@skarab/base';
import { type CountedCall, canHappen, FAULT_KINDS, type FaultKind } from './fault.ts';
import type { Intervals } from './node-run.ts';

/** One run with a fault. */
export interface Point {
  readonly intervals: Intervals;
  readonly fault: { readonly kind: FaultKind; readonly number: number };
}

export interface Choice {
  readonly from: number;
  readonly every: number;
  /** Chooses one random call of each kind instead of all calls. */
  readonly isDistinct: boolean;
  /** 'any' chooses one random fault per call. */
  readonly faults: readonly FaultKind[] | 'any';
  readonly seed: number;
}

/** Returns the points for the calls of a run without faults. */
export function choosePoints(calls: readonly CountedCall[], intervals: Intervals, choice: Choice): Point[] {
  const random = seededRandom(choice.seed);
  const wanted = calls.filter(({ number }) => number >= choice.from && (number - choice.from) % choice.every === 0);
  const chosen = choice.isDistinct ? oneOfEachKind(wanted, random) : wanted;
  return chosen.flatMap(({ number, operation }) => {
    const possible = FAULT_KINDS.filter((kind) => canHappen(kind, operation));
    const kinds =
      choice.faults === 'any'
        ? [possible[random.int(possible.length)]!]
        : possible.filter((kind) => choice.faults.includes(kind));
    return kinds.map((kind): Point => ({ intervals, fault: { kind, number } }));
  });
}

/** Returns the points in random order, so that a sweep that ends early has covered some of everything. */
export function shuffled(points: readonly Point[], seed: number): Point[] {
  const random = seededRandom(seed);
  const places = new Map(points.map((point) => [point, random.next()]));
  return points.toSorted((a, b) => places.get(a)! - places.get(b)!);
}

function oneOfEachKind(calls: readonly CountedCall[], random: Random): CountedCall[] {
  const kinds = Map.groupBy(calls, ({ operation, path }) => `${operation} ${kindOfPath(path)}`);
  return [...kinds.values()].map((alike) => alike[random.int(alike.length)]!);
}

/** Returns the kind of a path, without topics, IDs and offsets. */
export function kindOfPath(path: string): string {
  const [logDir, directory = '', ...file] = path.split('/');
  const state = /-(?:future|delete|stray)$/.exec(directory)?.[0] ?? '';
  const isPartition = /-\d+(?:\.[0-9a-f]{32}-\w+)?$/.test(directory);
  if (!isPartition) return `${logDir}/${directory}`;
  const owner = directory.startsWith('__cluster_metadata') ? 'metadata' : 'partition';
  return [owner + state, ...file].join('/').replace(/\d+/g, '#');
}
