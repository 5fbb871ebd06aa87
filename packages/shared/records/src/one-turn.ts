/**
 * Limits the work that is done in one turn of the event loop, both for a single batch and for all batches together. The
 * limits correspond to about one or two milliseconds.
 *
 * Limits are given in bytes and records, so that the result for a batch does not depend on the load of the machine.
 */
export const ONE_TURN = {
  decompressedBytes: 2 * 1024 * 1024,
  /** The maximum number of records that the fast scan may process in one turn. The fast scan only skips over fields. */
  scannedRecords: 200_000,
  /** The maximum number of records that the thorough check may read in one turn. */
  readRecords: 10_000,
  /** The maximum number of bytes that may be recompressed in one turn. */
  compressedBytes: 128 * 1024,
} as const;

/**
 * The size of the `ExpansionAllowance`: how many decompressed bytes beyond `ordinaryBytes` all batches together may
 * produce in one turn.
 */
const EXTRAORDINARY_BYTES = 8 * 1024 * 1024;

/**
 * Returns the decompressed size that is normal for a compressed size. Only bytes beyond that size count towards the
 * `ExpansionAllowance`.
 */
function ordinaryBytes(compressedBytes: number): number {
  return 64 * 1024 + 16 * compressedBytes;
}

/**
 * A process-wide allowance for batches with extreme compression ratios. It limits their total decompressed size in one
 * turn of the event loop.
 *
 * Without it, a thousand connections that each send such a batch would block the event loop like one huge batch. Once
 * the allowance is used up, such batches are validated piece by piece.
 */
export class ExpansionAllowance {
  readonly #soon: (callback: () => void) => void;
  #left = EXTRAORDINARY_BYTES;

  /** `soon` must call back in a later turn of the event loop. */
  constructor(soon: (callback: () => void) => void) {
    this.#soon = soon;
  }

  /** Returns the maximum size to which `compressedBytes` may be decompressed now. */
  limitOf(compressedBytes: number): number {
    return Math.min(ONE_TURN.decompressedBytes, ordinaryBytes(compressedBytes) + this.#left);
  }

  /**
   * Charges a batch's decompressed size to the allowance. If decompression was stopped early, pass the size that it had
   * reached.
   */
  use(compressedBytes: number, decompressedBytes: number): void {
    const extraordinary = decompressedBytes - ordinaryBytes(compressedBytes);
    if (extraordinary <= 0) return;
    if (this.#left === EXTRAORDINARY_BYTES) {
      this.#soon(() => {
        this.#left = EXTRAORDINARY_BYTES;
      });
    }
    this.#left = Math.max(0, this.#left - extraordinary);
  }
}
