/**
 * The processes of a host's nodes, which start and stop together and are one service to systemd.
 *
 * Nodes with data start at once, so that they recover in parallel. New nodes wait for the first node, because they take
 * its cluster ID. If the first node fails to start, the new nodes thus leave neither directories nor registrations
 * behind. The quorum voter stops last, because the controlled shutdown of the other nodes needs the quorum.
 */
import type { Clock, Logger, Timer } from '@skarab/base';
import type { SendNotification } from '../systemd/notification-socket.ts';
import type { FromNode } from './messages.ts';
import type { NodeProcess } from './node-process.ts';

export interface Member {
  readonly id: number;
  readonly isVoter: boolean;
  /** Whether the node is new, and so starts only after the first node. */
  readonly isNew: boolean;
  start(onMessage: (message: FromNode) => void): NodeProcess;
}

/**
 * After a node has failed, the others are killed if they do not stop within this time, so that the host can be
 * restarted.
 */
const KILL_AFTER_MS = 30_000;

export class NodeGroup {
  readonly #members: readonly Member[];
  readonly #notify: SendNotification;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #running = new Map<Member, NodeProcess>();
  readonly #ready = new Set<Member>();
  /** The nodes that have reported being alive since the launcher last notified systemd's watchdog. */
  readonly #alive = new Set<Member>();
  readonly #end = Promise.withResolvers<number>();
  #stopSignal: string | undefined;
  /** Set once a node has failed. */
  #killTimer: Timer | undefined;

  constructor(members: readonly Member[], notify: SendNotification, clock: Clock, logger: Logger) {
    this.#members = members;
    this.#notify = notify;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Resolves once all processes have ended: with 0 after a requested and clean shutdown, otherwise with 1. */
  run(): Promise<number> {
    for (const member of this.#members) if (!member.isNew) this.#start(member);
    return this.#end.promise;
  }

  stop(signal: string): void {
    this.#stopSignal ??= signal;
    const nodes = [...this.#running];
    const brokers = nodes.filter(([{ isVoter }]) => !isVoter);
    for (const [, node] of brokers.length > 0 ? brokers : nodes) node.send({ kind: 'stop', signal: this.#stopSignal });
    if (nodes.length > 0) return;
    this.#killTimer?.cancel();
    this.#end.resolve(this.#killTimer === undefined ? 0 : 1);
  }

  reload(): void {
    for (const node of this.#running.values()) node.send({ kind: 'reload' });
  }

  #start(member: Member): void {
    const node = member.start((message) => {
      if (message.kind === 'signal') this.stop(message.signal);
      else if (message.text.startsWith('READY=1')) this.#onReady(member);
      else if (message.text === 'WATCHDOG=1') this.#onAlive(member);
      // Forward the node's status and timeout extensions to systemd, which sees the whole host as one service.
      else this.#notify(message.text);
    });
    this.#running.set(member, node);
    void node.ended.then((result) => this.#onEnded(member, result));
  }

  #onReady(member: Member): void {
    if (this.#stopSignal !== undefined) return;
    const members = this.#members;
    this.#ready.add(member);
    if (member === members[0]) for (const other of members) if (other.isNew) this.#start(other);
    if (this.#ready.size < members.length) return;
    this.#logger.info({}, `All ${members.length} nodes of this host have started`);
    this.#notify(`READY=1\nSTATUS=Serving clients with the nodes ${members.map(({ id }) => id).join(', ')}`);
  }

  #onAlive(member: Member): void {
    this.#alive.add(member);
    if (![...this.#running.keys()].every((one) => this.#alive.has(one))) return;
    this.#alive.clear();
    this.#notify('WATCHDOG=1');
  }

  #onEnded(member: Member, result: number | string): void {
    this.#running.delete(member);
    // SIGINT and SIGTERM kill a node only before it has installed its signal handlers. At that point it has not opened
    // any file, so this is no failure.
    if (result === 'SIGINT' || result === 'SIGTERM') this.#stopSignal ??= result;
    else if (result !== 0 || this.#stopSignal === undefined) this.#onFailed(member, result);
    this.stop('SIGTERM');
  }

  #onFailed({ id }: Member, result: number | string): void {
    const reason = typeof result === 'number' ? `exit code ${result}` : result;
    this.#logger.error({}, `node ${id} has ended (${reason}), so all nodes of this host stop`);
    this.#killTimer ??= this.#clock.after(KILL_AFTER_MS, () => {
      for (const [{ id }, node] of this.#running) {
        this.#logger.error({}, `killing node ${id}, which has not stopped within ${KILL_AFTER_MS / 1000} s`);
        node.kill();
      }
    });
  }
}
