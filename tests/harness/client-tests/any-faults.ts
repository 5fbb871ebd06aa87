/** The faults that tests can inject with both Skarab and JVM Kafka: a subset of those of @skarab/testing. */
import type { ApiName, ErrorName, FaultOptions, NetworkFault } from '@skarab/testing';

export type RequestChoice<Api extends ApiName> = Pick<FaultOptions<Api>, 'clientId' | 'brokerId' | 'when' | 'times'>;

/** See `Faults` in @skarab/testing. */
export interface RequestFaults {
  fail<Api extends ApiName>(api: Api, error: ErrorName, choice?: RequestChoice<Api>): this;
  delay<Api extends ApiName>(api: Api, delayMs: number, choice?: RequestChoice<Api>): this;
  dropConnection<Api extends ApiName>(api: Api, choice?: RequestChoice<Api>): this;
  clear(): void;
  readonly pending: string[];
}

/** Without a client ID, a fault affects all clients of the test. */
export interface ClientChoice {
  readonly clientId?: string;
}

/** See `NetworkFaults` in @skarab/testing. */
export interface Outages {
  cut(clients?: ClientChoice): NetworkFault;
  silence(clients?: ClientChoice): NetworkFault;
}

export interface AnyFaults {
  readonly faults: RequestFaults;
  readonly network: Outages;
}

/** Returns fault options that select the next request, and all that follow it within this time. */
export function lasting(durationMs: number): { readonly times: number; readonly when: () => boolean } {
  let endMs: number | undefined;
  const when = (): boolean => {
    endMs ??= performance.now() + durationMs;
    return performance.now() < endMs;
  };
  return { times: Number.POSITIVE_INFINITY, when };
}
