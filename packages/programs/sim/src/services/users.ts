/**
 * The users of a Connect cluster. They send each request to any worker, and follow redirects to the worker that can
 * serve it, as the REST API does.
 */
import { KafkaError, sleep } from '@skarab/base';
import { ConnectError, type ConnectWorker, type Herder, WrongWorkerError } from '@skarab/connect';
import type { Properties } from '@skarab/connector';
import type { Simulation } from '../cluster/simulation.ts';
import { type Fleet, urlOf } from './fleet.ts';

type Request = (herder: Herder) => Promise<unknown>;

const USER = 199;
const MAX_TASKS = 4;
const MAX_HOPS = 3;
const RETRY_MS = 100;

export class Users {
  readonly #simulation: Simulation;
  readonly #fleet: Fleet<ConnectWorker>;
  readonly #configs: Readonly<Record<string, Properties>>;
  #labels = 0;

  /** `configs` maps each connector name to its configuration, without `tasks.max`. */
  constructor(simulation: Simulation, fleet: Fleet<ConnectWorker>, configs: Readonly<Record<string, Properties>>) {
    this.#simulation = simulation;
    this.#fleet = fleet;
    this.#configs = configs;
  }

  get names(): string[] {
    return Object.keys(this.#configs);
  }

  /** Creates or reconfigures all connectors. */
  async configure(tasks: number): Promise<void> {
    for (const name of this.names) await this.#insist(`put ${name}`, this.#put(name, tasks));
  }

  /**
   * Creates the connectors that are missing, and resumes those that exist. It does not touch a connector that is
   * running, because that could hide a fault.
   */
  async restore(): Promise<void> {
    for (const name of this.names)
      await this.#insist(`restore ${name}`, async (herder) => {
        await herder.refresh();
        await (herder.connectors().includes(name) ? herder.setTarget(name, 'STARTED') : this.#put(name, 2)(herder));
      });
  }

  /** Sends a random request, without waiting for its response. */
  meddle(): void {
    const { random } = this.#simulation;
    const name = this.names[random.int(this.names.length)]!;
    const requests = Object.entries(this.#requests(name));
    const [what, request] = requests[random.int(requests.length)]!;
    void this.#send(`${what} ${name}`, request);
  }

  #requests(name: string): Record<string, Request> {
    const { random } = this.#simulation;
    const tasks = 1 + random.int(MAX_TASKS);
    const put = this.#put(name, tasks);
    return {
      put,
      'put and start': this.#put(name, tasks, 'STARTED'),
      'put twice': (herder) => put(herder).then(() => this.#put(name, 1 + (tasks % MAX_TASKS), 'STARTED')(herder)),
      pause: (herder) => herder.setTarget(name, 'PAUSED'),
      stop: (herder) => herder.setTarget(name, 'STOPPED'),
      resume: (herder) => herder.setTarget(name, 'STARTED'),
      restart: (herder) => herder.restart(name, { includeTasks: tasks > 1, onlyFailed: false }),
      'restart a job of': (herder) => herder.restartJob({ connector: name, task: tasks - 2 }),
      delete: (herder) => herder.delete(name),
      'delete and create': (herder) => herder.delete(name).then(() => put(herder)),
    };
  }

  #put(name: string, tasks: number, target?: 'STARTED'): Request {
    const config = { ...this.#configs[name], 'tasks.max': String(tasks), label: `v${++this.#labels}` };
    return (herder) => herder.put(name, config, { target });
  }

  async #insist(what: string, request: Request): Promise<void> {
    while (!(await this.#send(what, request))) await sleep(this.#simulation.clock, RETRY_MS);
  }

  /** Resolves with false if the request has failed. An error that no fault explains is a violation. */
  async #send(what: string, request: Request): Promise<boolean> {
    const { clock, random, logger } = this.#simulation;
    const { machines } = this.#fleet;
    let url: string | undefined = urlOf(machines[random.int(machines.length)]!);
    for (let hop = 0; hop < MAX_HOPS && url !== undefined; hop++)
      try {
        await this.#fleet.call({ id: USER, clock }, url, ({ herder }) => request(herder));
        logger.info({ url, step: this.#fleet.steps }, `-- ${what}`);
        return true;
      } catch (error) {
        logger.info({ url, error }, `-- cannot ${what}`);
        if (!(error instanceof KafkaError) || (error instanceof ConnectError && error.status === 400))
          this.#simulation.violation(error);
        url = error instanceof WrongWorkerError ? error.url : undefined;
      }
    return false;
  }
}
