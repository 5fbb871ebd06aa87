/** Collects printed records and writes them once per turn of the event loop, because each write is a system call. */
import type { Output } from '@skarab/command-line';

export class RecordOutput {
  readonly #target: Output;
  #chunks: Buffer[] = [];

  /** `onBroken` is called once the target cannot be written any more. */
  constructor(target: Output, onBroken: () => void) {
    this.#target = target;
    let isBroken = false;
    target.on?.('error', () => {
      if (!isBroken) onBroken();
      isBroken = true;
    });
  }

  write(chunk: string | Buffer): void {
    if (this.#chunks.length === 0) setImmediate(() => this.flush());
    this.#chunks.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
  }

  flush(): void {
    if (this.#chunks.length > 0) this.#target.write(Buffer.concat(this.#chunks.splice(0)));
  }
}
