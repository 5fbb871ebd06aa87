/** Method calls between two threads, in both directions. Arguments and results must be plain data. */
import type { Transferable } from 'node:worker_threads';
import { defaultErrorCodec, type ErrorCodec } from './error-codec.ts';

type Call = { readonly id: number; readonly method: string; readonly args: readonly unknown[] };
type Message =
  | Call
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: unknown };

interface Port {
  postMessage(message: Message, transfer?: readonly Transferable[]): void;
  on(event: 'message', listener: (message: Message) => void): unknown;
}

/** An interface that has only methods. */
export type Methods<Remote> = { [Name in keyof Remote]: (...args: never[]) => unknown };

export interface CallOptions {
  /** The methods that the other thread may call. */
  readonly methods?: object;
  /** Both threads must use the same codec. */
  readonly errors?: ErrorCodec;
}

/** The ID of a call that has no response. */
const ONE_WAY = 0;

const transfers = new WeakMap<object, readonly Transferable[]>();
const transfersOf = (value: unknown): readonly Transferable[] => transfers.get(value as object) ?? [];

/**
 * Marks an argument or a result so that the given `buffers`, which it contains, are transferred to the other thread
 * instead of being copied.
 */
export function transferring<Value extends object>(value: Value, buffers: readonly Transferable[]): Value {
  transfers.set(value, buffers);
  return value;
}

export class ThreadCalls<Remote extends Methods<Remote>> {
  readonly #port: Port;
  readonly #errors: ErrorCodec;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = ONE_WAY;
  #closeReason: Error | undefined;

  constructor(port: Port, { methods = {}, errors = defaultErrorCodec }: CallOptions) {
    this.#port = port;
    this.#errors = errors;
    port.on('message', (message) => {
      if ('method' in message) return void this.#serve(methods, message);
      const call = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if ('result' in message) call?.resolve(message.result);
      else call?.reject(errors.decode(message.error));
    });
  }

  get isClosed(): boolean {
    return this.#closeReason !== undefined;
  }

  protected get pendingCount(): number {
    return this.#pending.size;
  }

  /**
   * Calls a method in the other thread. Calls start there in the order in which they were made.
   *
   * @throws the method's error, or the reason given to `close`.
   */
  async call<Name extends keyof Remote & string>(
    method: Name,
    ...args: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    if (this.#closeReason !== undefined) throw this.#closeReason;
    const call = Promise.withResolvers<unknown>();
    this.#port.postMessage({ id: ++this.#lastId, method, args }, args.flatMap(transfersOf));
    this.#pending.set(this.#lastId, call);
    return (await call.promise) as Awaited<ReturnType<Remote[Name]>>;
  }

  /** Calls a method, and ignores its result and its error. */
  send<Name extends keyof Remote & string>(method: Name, ...args: Parameters<Remote[Name]>): void {
    if (!this.isClosed) this.#port.postMessage({ id: ONE_WAY, method, args }, args.flatMap(transfersOf));
  }

  /** Rejects all pending and later calls with `reason`. If it is called again, the first reason is kept. */
  close(reason: Error): void {
    this.#closeReason ??= reason;
    for (const { reject } of this.#pending.values()) reject(this.#closeReason);
    this.#pending.clear();
  }

  async #serve(methods: object, { id, method, args }: Call): Promise<void> {
    try {
      const result = await (methods as Record<string, (...args: unknown[]) => unknown>)[method]!(...args);
      if (id !== ONE_WAY) this.#port.postMessage({ id, result }, transfersOf(result));
    } catch (error) {
      if (id !== ONE_WAY) this.#port.postMessage({ id, error: this.#errors.encode(error) });
    }
  }
}
