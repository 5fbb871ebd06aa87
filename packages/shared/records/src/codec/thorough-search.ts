/**
 * Thorough match search: finds the longest match at every position, then the cheapest combination for the block.
 *
 * ```
 * forward   longest[i], offsets[i]   follows hash chains for up to `attempts` candidates; a match at i - 1 is also one at i, a byte shorter
 * backward  cost[i] = min(1 + cost[i + 1], sequenceCost(n) + cost[i + n]) over the lengths n that can be optimal
 * forward   takes the chosen matches
 * ```
 * More attempts never find shorter matches, so they never increase the size (except for an occasional length byte of a
 * literal run).
 */
import {
  commonLength,
  MATCH_END_MARGIN,
  MATCH_START_MARGIN,
  MAX_BLOCK_SIZE,
  type MatchPlan,
  MIN_MATCH,
  type Viewed,
} from './match-plan.ts';

const HASH_BITS = 15;
/** The search stops looking for a longer match once it has found one of this length. */
const LONG_MATCH = 128;

/** The tables of the search, allocated on first use. */
let heads = new Int32Array(0);
/** For each position, the previous position with the same hash, or -1. Positions are relative to the block. */
let chain = heads;
let longest = heads;
let offsets = heads;
let cost = heads;
/** The length of the match to use at each position, 0 for a literal. */
let choice = heads;

function makeTables(): void {
  heads = new Int32Array(1 << HASH_BITS);
  chain = new Int32Array(MAX_BLOCK_SIZE);
  longest = new Int32Array(MAX_BLOCK_SIZE);
  offsets = new Int32Array(MAX_BLOCK_SIZE);
  cost = new Int32Array(MAX_BLOCK_SIZE + 1);
  choice = new Int32Array(MAX_BLOCK_SIZE);
}

/** Fills `plan` with a near-optimal set of matches in the block `[start, end)`, which must not exceed 64 KiB. */
export function searchThoroughly(input: Viewed, start: number, end: number, attempts: number, plan: MatchPlan): void {
  if (heads.length === 0) makeTables();
  findLongest(input, start, end, attempts);
  choose(end - start);
  follow(end - start, plan);
}

function findLongest(input: Viewed, start: number, end: number, attempts: number): void {
  const size = end - start;
  const matchLimit = end - MATCH_END_MARGIN;
  heads.fill(-1);
  longest.fill(0, 0, size);
  for (let i = 0; i <= size - MATCH_START_MARGIN; i++) {
    if (i > 0 && longest[i - 1]! > MIN_MATCH) {
      longest[i] = longest[i - 1]! - 1;
      offsets[i] = offsets[i - 1]!;
    }
    const hash = Math.imul(input.view.getInt32(start + i, true), 0x9e3779b1) >>> (32 - HASH_BITS);
    if (longest[i]! < LONG_MATCH) improve(input, start, i, matchLimit, heads[hash]!, attempts);
    chain[i] = heads[hash]!;
    heads[hash] = i;
  }
}

function improve(input: Viewed, start: number, i: number, limit: number, candidate: number, attempts: number): void {
  const { bytes } = input;
  let best = longest[i]!;
  for (let left = attempts; candidate >= 0 && left > 0; left--) {
    // Reject most candidates quickly: a candidate can beat the best match only if its byte at index `best` matches too.
    if (bytes[start + candidate + best] === bytes[start + i + best]) {
      const length = commonLength(input, start + candidate, start + i, limit);
      if (length > best && length >= MIN_MATCH) {
        best = length;
        offsets[i] = i - candidate;
        if (length >= LONG_MATCH) break;
      }
    }
    candidate = chain[candidate]!;
  }
  longest[i] = best;
}

function sequenceCost(matchLength: number): number {
  return matchLength < 19 ? 3 : 4 + Math.floor((matchLength - 19) / 255);
}

/**
 * Chooses the cheapest match length for each position.
 *
 * Only two lengths need to be tried. `cost` never increases towards the end of the block, so the longest match beats
 * all shorter ones with the same sequence cost. The only other candidate is the longest match that has the next lower
 * sequence cost.
 */
function choose(size: number): void {
  cost[size] = 0;
  for (let i = size - 1; i >= 0; i--) {
    let best = cost[i + 1]! + 1;
    let chosen = 0;
    let length = longest[i]!;
    for (let tries = 0; tries < 2 && length >= MIN_MATCH; tries++) {
      const price = cost[i + length]! + sequenceCost(length);
      if (price < best) {
        best = price;
        chosen = length;
      }
      length = length < 19 ? 0 : 18 + 255 * Math.floor((length - 19) / 255);
    }
    cost[i] = best;
    choice[i] = chosen;
  }
}

function follow(size: number, plan: MatchPlan): void {
  plan.count = 0;
  let anchor = 0;
  for (let i = 0; i < size; ) {
    const length = choice[i]!;
    if (length === 0) {
      i++;
      continue;
    }
    plan.add(i - anchor, length, offsets[i]!);
    i += length;
    anchor = i;
  }
}
