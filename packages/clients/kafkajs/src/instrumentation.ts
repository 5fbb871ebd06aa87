/**
 * The events that producers, consumers and admin clients emit for monitoring.
 */
import { EventEmitter } from 'node:events';
import { KafkaJSNonRetriableError } from './errors.ts';
import type { EventsByKey, InstrumentationEvent } from './events.ts';
import type { Logger } from './logger.ts';
import type { NetworkObserver } from './observed-requests.ts';

/** The function that `on` returns. Calling it removes the listener. */
export type RemoveInstrumentationEventListener<_EventName = unknown> = () => void;

/** A listener for instrumentation events. The type of the payload depends on the event, as in kafkajs. */
// biome-ignore lint/suspicious/noExplicitAny: applications declare the payload that they expect
export type InstrumentationListener = (event: InstrumentationEvent<any>) => void;

/** The type of a client's `on` method. `Events` is the type of the client's `events` object. */
export interface On<Events> {
  <Name extends Events[keyof Events]>(
    eventName: Name,
    listener: (event: EventsByKey[KeyOf<Events, Name>]) => void,
  ): RemoveInstrumentationEventListener;
  (eventName: Events[keyof Events], listener: InstrumentationListener): RemoveInstrumentationEventListener;
}

type KeyOf<Events, Name> = { [Key in keyof Events]: Events[Key] extends Name ? Key : never }[keyof Events] &
  keyof EventsByKey;

let nextId = 0;

export class Instrumentation<Events extends Readonly<Record<string, string>>> {
  readonly events: Events;
  readonly #owner: string;
  readonly #logger: Logger;
  readonly #emitter = new EventEmitter();

  /** `owner` is the kind of client, such as `consumer`. It appears in the error message for an unknown event. */
  constructor(owner: string, events: Events, logger: Logger) {
    this.#owner = owner;
    this.events = events;
    this.#logger = logger;
  }

  emit(event: keyof Events, payload?: object): void {
    const type = this.events[event]!;
    if (this.#emitter.listenerCount(type) === 0) return;
    this.#emitter.emit(type, { id: nextId++, type, timestamp: Date.now(), payload });
  }

  /** Emits a network event, if this kind of client supports that event. */
  readonly observe: NetworkObserver = (event, payload) => {
    if (event in this.events) this.emit(event, payload);
  };

  /**
   * Adds a listener, and returns a function that removes it.
   *
   * @throws KafkaJSNonRetriableError if the event is unknown.
   */
  readonly on = (eventName: string, listener: InstrumentationListener): RemoveInstrumentationEventListener => {
    if (!Object.values(this.events).includes(eventName)) {
      const names = Object.keys(this.events).map((key) => `${this.#owner}.events.${key}`);
      throw new KafkaJSNonRetriableError(`Event name should be one of ${names.join(', ')}`);
    }
    const call = async (event: InstrumentationEvent<unknown>): Promise<void> => {
      try {
        await listener(event);
      } catch (error) {
        const { message, stack } = error as Error;
        this.#logger.error(`Failed to execute listener: ${message}`, { eventName, stack });
      }
    };
    const observer = (event: InstrumentationEvent<unknown>): void => void call(event);
    this.#emitter.on(eventName, observer);
    return () => this.#emitter.off(eventName, observer);
  };
}

/** Returns the names of the network events, which all kinds of client emit. */
export function networkEvents<const Owner extends string>(owner: Owner) {
  return {
    REQUEST: `${owner}.network.request`,
    REQUEST_TIMEOUT: `${owner}.network.request_timeout`,
    REQUEST_QUEUE_SIZE: `${owner}.network.request_queue_size`,
  } as const;
}
