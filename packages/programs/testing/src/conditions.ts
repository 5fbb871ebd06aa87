/** Bundles what a test controls in the brokers' environment: injected faults, the client network, and the clock. */
import type { RequestInterceptor } from '@skarab/broker';
import type { MetadataImage } from '@skarab/metadata';
import { timestampInterceptor } from './clock/client-timestamps.ts';
import { ClockControl, type RunningBroker } from './clock/clock-control.ts';
import { GroupMembers } from './clock/group-members.ts';
import { VirtualClock } from './clock/virtual-clock.ts';
import { FaultScript } from './faults/fault-script.ts';
import { ClientNetwork } from './network/client-network.ts';

interface ConditionsOptions {
  readonly image: () => MetadataImage;
  /** Returns the running brokers, keyed by broker ID. */
  readonly brokers: () => ReadonlyMap<number, RunningBroker>;
}

export class Conditions {
  readonly faults: FaultScript;
  readonly network = new ClientNetwork();
  readonly clock: ClockControl;
  /** The clock that the brokers use for records, groups and transactions. */
  readonly dataClock = new VirtualClock();
  readonly #members = new GroupMembers((clientId, brokerId) => this.network.reaches(clientId, brokerId));

  constructor({ image, brokers }: ConditionsOptions) {
    this.faults = new FaultScript((topicId) => image().topics.byId.get(topicId)?.name);
    this.clock = new ClockControl(this.dataClock, this.#members, brokers);
  }

  /** Returns the interceptor for the requests of one broker. */
  interceptorOf(brokerId: number): RequestInterceptor {
    const inject = this.faults.interceptorOf(brokerId);
    const observe = this.#members.interceptorOf(brokerId);
    const moveTimestamps = timestampInterceptor(() => this.dataClock.aheadMs);
    return (handler, context, request) => {
      moveTimestamps(handler, context, request);
      return observe(inject(handler, context, request), context, request);
    };
  }
}
