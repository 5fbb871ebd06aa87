/** The faults that wait for requests at a proxy. */
import type { ApiRequests } from '@skarab/protocol';
import type { ApiName, ErrorName } from '@skarab/testing';
import type { RequestChoice, RequestFaults } from '../any-faults.ts';

export type Effect =
  | { readonly type: 'fail'; readonly error: ErrorName }
  | { readonly type: 'delay'; readonly delayMs: number }
  | { readonly type: 'drop' };

export interface ProxiedRequest {
  readonly api: ApiName;
  readonly clientId: string | null;
  readonly brokerId: number;
  readonly message: object;
}

interface Fault {
  readonly api: ApiName;
  readonly effect: Effect;
  readonly matches: (request: ProxiedRequest) => boolean;
  remaining: number;
}

export class ProxyScript implements RequestFaults {
  #faults: Fault[] = [];

  fail<Api extends ApiName>(api: Api, error: ErrorName, choice: RequestChoice<Api> = {}): this {
    return this.#add(api, { type: 'fail', error }, choice);
  }

  delay<Api extends ApiName>(api: Api, delayMs: number, choice: RequestChoice<Api> = {}): this {
    return this.#add(api, { type: 'delay', delayMs }, choice);
  }

  dropConnection<Api extends ApiName>(api: Api, choice: RequestChoice<Api> = {}): this {
    return this.#add(api, { type: 'drop' }, choice);
  }

  clear(): void {
    this.#faults = [];
  }

  get pending(): string[] {
    return this.#faults.map(({ api, effect, remaining }) => `${effect.type} ${api} (${remaining} more)`);
  }

  /** Uses up the first fault that matches the request. */
  take(request: ProxiedRequest): Effect | undefined {
    const fault = this.#faults.find(({ api, matches }) => api === request.api && matches(request));
    if (fault === undefined) return undefined;
    fault.remaining--;
    this.#faults = this.#faults.filter(({ remaining }) => remaining > 0);
    return fault.effect;
  }

  #add<Api extends ApiName>(api: Api, effect: Effect, choice: RequestChoice<Api>): this {
    const matches = ({ clientId, brokerId, message }: ProxiedRequest): boolean =>
      (choice.clientId ?? clientId) === clientId &&
      (choice.brokerId ?? brokerId) === brokerId &&
      (choice.when?.(message as ApiRequests[Api]) ?? true);
    this.#faults.push({ api, effect, matches, remaining: choice.times ?? 1 });
    return this;
  }
}
