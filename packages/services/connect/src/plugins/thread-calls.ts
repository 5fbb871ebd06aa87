/** Calls of methods between two threads, in both directions. Arguments and results must be plain data. */
import { stackOf } from '@skarab/base';
import { ConnectError, isRetriable, messageOf } from '../core/connect-error.ts';

type Message =
  | { readonly id: number; readonly method: string; readonly args: readonly unknown[] }
  | { readonly id: number; readonly result: unknown }
  | { readonly id: number; readonly error: { status: number; message: string; stack: string; retriable: boolean } };

interface Port {
  postMessage(message: Message): void;
  on(event: 'message', listener: (message: Message) => void): unknown;
}

type Methods = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** The ID of a call that has no response. */
const ONE_WAY = 0;

export class ThreadCalls<Remote extends { [Name in keyof Remote]: (...args: never[]) => unknown }> {
  readonly #port: Port;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = ONE_WAY;
  #end: Error | undefined;

  /** The other thread may call the methods of `local`. */
  constructor(port: Port, local: object) {
    this.#port = port;
    port.on('message', (message) => {
      if ('method' in message) return void this.#serve(local as Methods, message);
      const call = this.#pending.get(message.id);
      this.#pending.delete(message.id);
      if ('result' in message) return call?.resolve(message.result);
      const { status, message: text, stack, retriable } = message.error;
      call?.reject(Object.assign(new ConnectError(status, text, { retriable }), { stack }));
    });
  }

  /** Errors: ConnectError with the message of the method's error; the error of `close`. */
  async call<Name extends keyof Remote & string>(
    method: Name,
    ...args: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    if (this.#end !== undefined) throw this.#end;
    const call = Promise.withResolvers<unknown>();
    this.#port.postMessage({ id: ++this.#lastId, method, args });
    this.#pending.set(this.#lastId, call);
    return (await call.promise) as Awaited<ReturnType<Remote[Name]>>;
  }

  /** Calls a method, and ignores its outcome. */
  send<Name extends keyof Remote & string>(method: Name, ...args: Parameters<Remote[Name]>): void {
    if (this.#end === undefined) this.#port.postMessage({ id: ONE_WAY, method, args });
  }

  /** Call this when the other thread has ended. */
  close(error: Error): void {
    this.#end ??= error;
    for (const { reject } of this.#pending.values()) reject(this.#end);
    this.#pending.clear();
  }

  async #serve(local: Methods, { id, method, args }: Extract<Message, { method: string }>): Promise<void> {
    try {
      const result = await local[method]!(...args);
      if (id !== ONE_WAY) this.#port.postMessage({ id, result });
    } catch (cause) {
      const status = cause instanceof ConnectError ? cause.status : 500;
      const error = { status, message: messageOf(cause), stack: stackOf(cause), retriable: isRetriable(cause) };
      if (id !== ONE_WAY) this.#port.postMessage({ id, error });
    }
  }
}
