/**
 * Reports a node's state to systemd, for services with `Type=notify`: when it is ready, when it stops, and that its
 * event loop is alive.
 *
 * The recovery of large logs can exceed systemd's start timeout, and a controlled shutdown can exceed its stop timeout.
 * The node extends these timeouts as long as its event loop runs.
 */

import { type Clock, systemClock } from '@skarab/base';
import type { Environment } from '@skarab/command-line';
import { notificationSocket, type SendNotification } from './notification-socket.ts';

const EXTENSION_INTERVAL_MS = 10_000;
const EXTENSION_MS = 30_000;

/**
 * Returns the function that notifies the service manager of this process, and its watchdog timeout. Returns undefined
 * if there is no service manager.
 */
export function serviceChannel(
  env: Environment,
): { send: SendNotification; watchdogMs: number | undefined } | undefined {
  const { NOTIFY_SOCKET: address, WATCHDOG_USEC: watchdogUs, WATCHDOG_PID: watched } = env;
  if (address === undefined || address === '') return undefined;
  const isWatched = Number(watchdogUs) > 0 && (watched === undefined || Number(watched) === process.pid);
  return { send: notificationSocket(address), watchdogMs: isWatched ? Number(watchdogUs) / 1000 : undefined };
}

export class ServiceManager {
  readonly #send: SendNotification;
  readonly #clock: Clock;
  #isServing = false;

  /** If `watchdogMs` is set, the instance sends `WATCHDOG=1` twice in each such period. */
  constructor(send: SendNotification, watchdogMs: number | undefined, clock: Clock) {
    this.#send = send;
    this.#clock = clock;
    this.#repeat(EXTENSION_INTERVAL_MS, () => {
      if (!this.#isServing) this.#send(`EXTEND_TIMEOUT_USEC=${EXTENSION_MS * 1000}`);
    });
    if (watchdogMs !== undefined) this.#repeat(watchdogMs / 2, () => this.#send('WATCHDOG=1'));
  }

  /** Returns the service manager that started this process; undefined if there is none. */
  static of(env: Environment, clock: Clock = systemClock): ServiceManager | undefined {
    const channel = serviceChannel(env);
    return channel && new ServiceManager(channel.send, channel.watchdogMs, clock);
  }

  starting(): void {
    this.#send('STATUS=Recovering logs and joining the cluster');
  }

  ready(status: string): void {
    this.#isServing = true;
    this.#send(`READY=1\nSTATUS=${status}`);
  }

  stopping(): void {
    this.#isServing = false;
    this.#send('STOPPING=1\nSTATUS=Moving leadership to other brokers and closing logs');
  }

  #repeat(intervalMs: number, action: () => void): void {
    this.#clock.after(intervalMs, () => {
      action();
      this.#repeat(intervalMs, action);
    });
  }
}
