/**
 * Simulates the machines that run a service, such as Kafka Connect workers, and the HTTP requests that they receive.
 *
 * A process that cannot start is started again, as an init system would do. If a process fails after it has started,
 * the run fails.
 */
import { type Clock, KafkaError, type Logger, withDeadline } from '@skarab/base';
import type { Simulation } from '../cluster/simulation.ts';
import { type ProcessWatcher, SimProcess, type Step } from '../world/sim-process.ts';

export interface Service {
  readonly failed: Promise<never>;
  close(): Promise<void>;
}

export interface Incarnation<Running> {
  readonly process: SimProcess;
  /** The running service; undefined while the process starts or shuts down. */
  service: Running | undefined;
  /** The number of requests that the process has received, and not yet responded to. */
  pending: number;
}

/** The sender of a request. */
export interface Caller {
  readonly id: number;
  readonly clock: Clock;
}

type FaultAction = (process: SimProcess) => void;

const FIRST_MACHINE = 200;
const RESTART_MS = 500;
const REQUEST_TIMEOUT_MS = 4000;
const MAX_LATENCY_MS = 5;
/** After a frozen process resumes, it takes this long to notice that another process has replaced it. */
const LATE_MS = 2000;
const MAX_SHUTDOWN_MS = 60_000;

export const hostOf = (machine: number): string => `machine-${machine}:8083`;
export const urlOf = (machine: number): string => `http://${hostOf(machine)}/`;

const unreachable = (): never => {
  throw new KafkaError('UNREACHABLE', 'the machine does not respond', { retriable: true });
};

export class Fleet<Running extends Service = Service> {
  readonly machines: readonly number[];
  /** The steps of all processes so far. */
  readonly steps: Step[] = [];
  /** Until this time, the requests of a process that has been superseded may still arrive. */
  lateUntilMs = 0;
  readonly #simulation: Simulation;
  readonly #launch: (process: SimProcess, logger: Logger) => Promise<Running>;
  readonly #incarnations = new Map<number, Incarnation<Running>>();
  #events = 0;
  readonly #traps = new Map<number, FaultAction>();
  #atStep: ((process: SimProcess, step: Step) => void) | undefined;

  constructor(simulation: Simulation, size: number, launch: (process: SimProcess, logger: Logger) => Promise<Running>) {
    this.machines = Array.from({ length: size }, (_, i) => FIRST_MACHINE + i);
    this.#simulation = simulation;
    this.#launch = launch;
  }

  /** The services that have started. */
  get services(): Running[] {
    return [...this.#incarnations.values()].flatMap(({ service }) => service ?? []);
  }

  /** Whether all machines run the service, and no request is pending. */
  get isCalm(): boolean {
    const incarnations = [...this.#incarnations.values()];
    return (
      this.services.length === this.machines.length &&
      incarnations.every(({ pending, process }) => pending === 0 && !process.isFrozen)
    );
  }

  /** Calls `strike` after `count` more events, and passes it the process in which the last of these events happens. */
  afterEvents(count: number, strike: FaultAction): void {
    this.#traps.set(this.#events + count, strike);
  }

  /**
   * Calls `strike` once, at the first step for which `isDue` returns true. It passes the process that takes this step.
   */
  atStep(isDue: (step: Step) => boolean, strike: FaultAction): void {
    this.#atStep = (process, step) => {
      if (!isDue(step)) return;
      this.#atStep = undefined;
      this.note(`${step.isDone ? 'after' : 'before'} ${step.change}`, process.id);
      strike(process);
    };
  }

  /** Extends `lateUntilMs`. Call this when a process is frozen or disconnected for `durationMs`. */
  expectLateRequests(durationMs: number): void {
    this.lateUntilMs = Math.max(this.lateUntilMs, this.#simulation.clock.monotonicMs() + durationMs + LATE_MS);
  }

  /** Ends all faults: starts the processes that are dead, and thaws the others. */
  repair(): void {
    this.#traps.clear();
    this.#atStep = undefined;
    for (const machine of this.machines) this.revive(machine);
  }

  /** Resumes the machine's process if it is frozen, or starts a new process if it is dead. */
  revive(machine: number): SimProcess {
    const known = this.#incarnations.get(machine);
    known?.process.thaw();
    if (known !== undefined) return known.process;

    const { network, logger } = this.#simulation;
    const process = new SimProcess(network, machine, this.#watcher);
    const incarnation: Incarnation<Running> = { process, service: undefined, pending: 0 };
    this.#incarnations.set(machine, incarnation);
    this.note('start', machine);

    this.#launch(process, logger.child({ machine })).then(
      (service) => {
        incarnation.service = service;
        service.failed.catch((error: unknown) => process.isAlive && this.#simulation.violation(error));
      },
      (error: unknown) => {
        if (!(error instanceof KafkaError)) this.#simulation.violation(error);
        this.note(`cannot start (${error})`, machine);
        this.#restart(process);
      },
    );
    return process;
  }

  kill(process: SimProcess): void {
    if (!process.isAlive) return;
    this.note('kill', process.id);
    this.#incarnations.delete(process.id);
    process.kill();
  }

  /** Shuts a process down cleanly, and starts the next one. A shutdown that hangs is a violation. */
  shutDown(process: SimProcess): void {
    const incarnation = this.#incarnations.get(process.id);
    const service = incarnation?.service;
    if (incarnation === undefined || service === undefined) return;
    this.note('shut down', process.id);
    incarnation.service = undefined;
    const hangs = (): never => {
      throw new Error(`the process on ${process.id} does not shut down`);
    };
    process.clock.soon(() => {
      withDeadline(process.clock, MAX_SHUTDOWN_MS, service.close(), hangs).then(
        () => this.#restart(process),
        (error: unknown) => this.#simulation.violation(error),
      );
    });
  }

  /**
   * Sends a request. A frozen process serves it when it wakes up, even if the caller has given up.
   *
   * @throws any error of `serve`.
   * @throws a retriable error if the request gets no response.
   */
  call<Result>(caller: Caller, url: string, serve: (service: Running) => Promise<Result>): Promise<Result> {
    const { network, random } = this.#simulation;
    const { promise, resolve } = Promise.withResolvers<Result>();
    const incarnation = this.#incarnations.get(this.machines.find((machine) => urlOf(machine) === url)!);

    const send = (from: Caller, to: Caller, arrive: () => void): void => {
      if (!network.isBlocked(from.id, to.id)) to.clock.after(random.next() * MAX_LATENCY_MS, arrive);
    };

    const receive = async (to: Incarnation<Running>): Promise<void> => {
      const response = (async () => serve(to.service ?? unreachable()))();
      await response.catch(() => {});
      to.pending--;
      if (to.process.isAlive) send(to.process, caller, () => resolve(response));
    };

    caller.clock.after(0, () => {
      if (incarnation === undefined) return resolve((async () => unreachable())());
      if (!network.isBlocked(caller.id, incarnation.process.id)) incarnation.pending++;
      send(caller, incarnation.process, () => void receive(incarnation));
    });
    return withDeadline(caller.clock, REQUEST_TIMEOUT_MS, promise, unreachable);
  }

  /** Adds an event to the trace and the log. */
  note(what: string, machine: number): void {
    const { trace, clock, logger } = this.#simulation;
    trace.add(clock.monotonicMs(), `${what} ${machine}`);
    logger.info({ machine }, `-- ${what}`);
  }

  #restart(process: SimProcess): void {
    if (!process.isAlive) return;
    this.kill(process);
    this.#simulation.clock.after(RESTART_MS, () => this.revive(process.id));
  }

  readonly #watcher: ProcessWatcher = {
    onEvent: (process) => this.#traps.get(++this.#events)?.(process),
    onStep: (process, step) => {
      this.steps.push(step);
      this.#atStep?.(process, step);
    },
  };
}
