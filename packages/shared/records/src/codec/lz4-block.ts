/**
 * Encodes LZ4 blocks from the matches that `thorough-search.ts` has found. `block-codec.ts` has the fast encoder and
 * the decoder.
 *
 * Layout: a block consists of sequences of
 * `token | literal length… | literals | match offset uint16 LE | match length…`. The high four bits of the token are
 * the literal length, the low four the match length minus 4. A value of 15 is continued in further bytes, which are
 * added up to and including the first one below 255. The last sequence ends after its literals. Source: the LZ4 block
 * format description.
 */
import { type MatchPlan, MIN_MATCH, type Viewed } from './match-plan.ts';

/** The maximum number of output bytes per compressed byte. */
export const LZ4_MAX_EXPANSION = 255;
/** Up to this length, copying in a loop is faster than a call. */
const SMALL_BYTEWISE = 24;

/** Returns the maximum encoded size of `size` bytes. */
export function lz4BlockBound(size: number): number {
  return size + Math.floor(size / 255) + 16;
}

function writeLength(output: Uint8Array, to: number, rest: number): number {
  while (rest >= 255) {
    output[to++] = 255;
    rest -= 255;
  }
  output[to++] = rest;
  return to;
}

function copyLiterals(source: Uint8Array, from: number, output: Uint8Array, to: number, length: number): void {
  if (length > SMALL_BYTEWISE) output.set(source.subarray(from, from + length), to);
  else for (let i = 0; i < length; i++) output[to + i] = source[from + i]!;
}

/**
 * Encodes `source[from, end)` to `target` at `to`, where `lz4BlockBound` bytes must be available. Returns the position
 * after the output.
 */
export function encodeLz4Block(
  source: Viewed,
  from: number,
  end: number,
  plan: MatchPlan,
  target: Viewed,
  to: number,
): number {
  const output = target.bytes;

  for (let i = 0; i <= plan.count; i++) {
    const isLast = i === plan.count;
    const literals = isLast ? end - from : plan.literalLengths[i]!;
    const match = isLast ? 0 : plan.matchLengths[i]! - MIN_MATCH;
    output[to++] = (Math.min(literals, 15) << 4) | Math.min(match, 15);
    if (literals >= 15) to = writeLength(output, to, literals - 15);
    copyLiterals(source.bytes, from, output, to, literals);
    from += literals;
    to += literals;
    if (isLast) break;

    const offset = plan.offsets[i]!;
    output[to++] = offset;
    output[to++] = offset >>> 8;
    if (match >= 15) to = writeLength(output, to, match - 15);
    from += match + MIN_MATCH;
  }

  return to;
}
