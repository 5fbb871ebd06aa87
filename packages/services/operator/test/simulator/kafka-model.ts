/**
 * A model of Kafka that is harder on an operator than the real one: its pods are ready long before their replicas are
 * in sync. It records every loss of data or availability.
 */
import type { KafkaAction } from '../../src/core/cluster/decide/step.ts';
import type { KafkaState, LiveState, QuorumState } from '../../src/core/cluster/observed.ts';
import type { NodeClient } from '../../src/host/cluster-connection.ts';

export interface Process {
  readonly id: number;
  readonly config: ReadonlyMap<string, string>;
  readonly directoryId: string;
  readonly startedMs: number;
  /** The files of its Secret, as it has last read them. */
  files: { readonly serial: string; readonly chain: string; readonly trust: string };
}

interface Partition {
  readonly topic: string;
  readonly partition: number;
  readonly minIsr: number;
  replicas: number[];
  isr: number[];
  leader: number | null;
}

const has = (process: Process | undefined, role: string): boolean =>
  process?.config.get('process.roles')?.includes(role) === true;

export class KafkaModel implements NodeClient {
  /** The losses of data or availability so far. An operator must never cause one. */
  readonly harms: string[] = [];
  readonly processes = new Map<number, Process>();
  readonly partitions: Partition[] = [];
  /** The dynamic configurations of the registered brokers. */
  readonly brokers = new Map<number, Record<string, string>>();
  readonly registeredControllers = new Set<number>();
  readonly config: Record<string, string> = { 'min.insync.replicas': '1' };
  /** How long a node recovers, how long its replicas then need, and how long it takes to catch up with the quorum. */
  readonly recoveryMs = new Map<number, number>();
  readonly catchUpMs = new Map<number, number>();
  readonly quorumLagMs = new Map<number, number>();
  /** The brokers whose replicas have fallen behind. */
  readonly lagging = new Set<number>();
  /** The replicas in each log directory. */
  readonly replicaCounts: Record<string, number> = {};
  quotas: Record<string, number> = {};
  voters: { id: number; directoryId: string }[] = [];
  leaderId: number | undefined;
  elections = 0;
  metadataLevel = 33;
  onAction: (action: KafkaAction) => void = () => {};
  #move: { readonly endMs: number; readonly end: () => void } | undefined;
  #nowMs = 0;

  /** Without `assignment`, it avoids fenced and cordoned brokers, as Kafka does. */
  createTopic(
    topic: string,
    count: number,
    factor: number,
    minIsr: number,
    assignment?: readonly (readonly number[])[],
  ): void {
    const usable = this.#usableBrokers();
    for (let partition = 0; partition < count; partition++) {
      const replicas = [
        ...(assignment?.[partition] ??
          Array.from({ length: factor }, (_, i) => usable[(this.partitions.length + i) % usable.length]!)),
      ];
      this.partitions.push({ topic, partition, minIsr, replicas, isr: [...replicas], leader: replicas[0]! });
    }
  }

  isServing(id: number): boolean {
    const process = this.processes.get(id);
    return (
      process !== undefined &&
      this.leaderId !== undefined &&
      this.#nowMs >= process.startedMs + (this.recoveryMs.get(id) ?? 1000)
    );
  }

  /** `isFault` is true unless the operator or an eviction has caused it. */
  stop(id: number, isFault: boolean): void {
    const harm = (text: string): void => void (isFault || this.harms.push(`stopping node ${id} ${text}`));
    if (this.recoveryMs.has(id) && this.processes.has(id) && !this.isServing(id)) harm('ended its recovery');
    const wasVoting = this.#liveVoters().includes(id);
    this.processes.delete(id);
    if (wasVoting && this.voters.length > 2 && this.#liveVoters().length * 2 <= this.voters.length)
      harm('cost the quorum its majority');
    if (this.leaderId === id) this.leaderId = undefined;
    for (const one of this.partitions.filter(({ isr }) => isr.includes(id))) {
      if (one.isr.length <= one.minIsr && one.replicas.length > one.minIsr)
        harm(`refused writes to ${one.topic}-${one.partition}`);
      one.isr = one.isr.filter((other) => other !== id);
      if (one.leader === id) one.leader = one.isr[0] ?? null;
    }
  }

  /** Called before the operator's deletion of a pod erases the node's volumes. */
  erase(id: number): void {
    for (const { topic, partition, replicas, isr } of this.partitions)
      if (replicas.includes(id) && isr.every((other) => other === id))
        this.harms.push(`erasing node ${id} lost ${topic}-${partition}`);
  }

  advance(nowMs: number): void {
    this.#nowMs = nowMs;
    const live = this.#liveVoters();
    if (live.length * 2 <= this.voters.length) this.leaderId = undefined;
    else if (!live.includes(this.leaderId!)) [this.leaderId, this.elections] = [live[0], this.elections + 1];

    for (const process of this.processes.values()) {
      const { id, startedMs } = process;
      if (has(process, 'controller') && this.leaderId !== undefined) this.registeredControllers.add(id);
      if (!has(process, 'broker') || this.leaderId === undefined) continue;
      if (!this.brokers.has(id)) this.brokers.set(id, {});
      if (this.lagging.has(id)) {
        for (const one of this.partitions) if (one.leader !== id) one.isr = one.isr.filter((other) => other !== id);
        continue;
      }

      if (!this.isServing(id) || nowMs < startedMs + (this.catchUpMs.get(id) ?? 4000)) continue;
      for (const one of this.partitions.filter(({ replicas, isr }) => replicas.includes(id) && !isr.includes(id))) {
        one.isr.push(id);
        one.leader ??= id;
      }
    }

    if (this.#move === undefined || nowMs < this.#move.endMs) return;
    this.#move.end();
    this.#move = undefined;
  }

  async observe(): Promise<LiveState> {
    const serials = new Map(this.processes.values().map(({ id, files }) => [id, files.serial]));
    if (this.leaderId === undefined) return { serials, problem: 'no leader' };
    const hasBroker = [...this.brokers.keys()].some((id) => !this.#isFenced(id));
    return {
      serials,
      quorum: this.#quorum(this.leaderId),
      ...(hasBroker ? { kafka: this.#state() } : { problem: 'no broker' }),
    };
  }

  async perform(action: KafkaAction): Promise<void> {
    if (
      action.type === 'move' &&
      action.mode === 'add-brokers' &&
      this.partitions.some(({ replicas }) => replicas.includes(action.brokers[0]!))
    )
      return;
    this.#apply(action);
    this.onAction(action);
  }

  #apply(action: KafkaAction): void {
    if (action.type === 'configure') this.#configure(action);
    else if (action.type === 'quotas') this.quotas = { ...action.set };
    else if (action.type === 'upgrade') this.metadataLevel = action.level;
    else if (action.type === 'move') this.#move = { endMs: this.#nowMs + 5000, end: () => this.#reassign(action) };
    else if (action.type === 'addVoter') {
      if (this.voters.some(({ id }) => id === action.id)) throw new Error('DUPLICATE_VOTER');
      this.voters.push({ id: action.id, directoryId: action.directoryId });
    } else if (action.type === 'removeVoter') {
      this.voters = this.voters.filter(({ id, directoryId }) => id !== action.id || directoryId !== action.directoryId);
      if (this.#liveVoters().length * 2 <= this.voters.length)
        this.harms.push(`removing voter ${action.id} cost the quorum its majority`);
      this.advance(this.#nowMs);
    } else if (action.type === 'unregisterController') {
      if (this.metadataLevel < 33) throw new Error('UNSUPPORTED_VERSION');
      if (has(this.processes.get(action.id), 'controller')) this.harms.push(`controller ${action.id} still runs`);
      if (!this.registeredControllers.delete(action.id)) throw new Error('CONTROLLER_ID_NOT_REGISTERED');
    } else if (action.type === 'unregister') {
      if (this.partitions.some(({ replicas }) => replicas.includes(action.id)))
        this.harms.push(`broker ${action.id} was removed with replicas`);
      this.brokers.delete(action.id);
    } else {
      for (const one of this.partitions)
        if (action.partitions.some(({ topic, partition }) => topic === one.topic && partition === one.partition))
          one.leader = one.replicas[0]!;
    }
  }

  #configure({ broker, set, remove }: KafkaAction & { type: 'configure' }): void {
    if (remove.includes('min.insync.replicas') && broker === undefined)
      throw new Error('Cluster-level min.insync.replicas cannot be removed while ELR is enabled.');
    if (set['max.connections'] === '0') throw new Error('Invalid max.connections 0');
    const config = broker === undefined ? this.config : this.brokers.get(broker)!;
    Object.assign(config, set);
    for (const name of remove) delete config[name];
  }

  #reassign({ mode, brokers }: KafkaAction & { type: 'move' }): void {
    for (const [index, one] of this.partitions.entries()) {
      if (mode === 'add-brokers' && index % 2 === 0)
        one.replicas[one.replicas.length - 1] = brokers[(index / 2) % brokers.length]!;
      for (const [place, id] of mode === 'remove-brokers' ? one.replicas.entries() : [])
        if (brokers.includes(id))
          one.replicas[place] = this.#usableBrokers().find(
            (other) => !one.replicas.includes(other) && !brokers.includes(other),
          )!;
      [one.isr, one.leader] = [[...one.replicas], one.replicas[0]!];
    }
  }

  #isFenced(id: number): boolean {
    return !this.isServing(id) || !has(this.processes.get(id), 'broker');
  }

  #usableBrokers(): number[] {
    return [...this.brokers]
      .filter(([id, config]) => !this.#isFenced(id) && config['cordoned.log.dirs'] !== '*')
      .map(([id]) => id);
  }

  #isCaughtUp({ id, startedMs }: Process): boolean {
    return this.#nowMs >= startedMs + (this.quorumLagMs.get(id) ?? 0);
  }

  #processOf({ id, directoryId }: { id: number; directoryId: string }): Process | undefined {
    const process = this.processes.get(id);
    return has(process, 'controller') && (directoryId === '' || process!.directoryId === directoryId)
      ? process
      : undefined;
  }

  #liveVoters(): number[] {
    return this.voters
      .flatMap((voter) => this.#processOf(voter) ?? [])
      .filter((process) => this.#isCaughtUp(process))
      .map(({ id }) => id);
  }

  #quorum(leaderId: number): QuorumState {
    const live = this.#liveVoters();
    const voters = this.voters.map((voter) => ({
      ...voter,
      isVoter: true,
      isFetching: this.#processOf(voter) !== undefined,
      isCaughtUp: live.includes(voter.id),
    }));

    const observers = this.processes
      .values()
      .filter((process) => !this.voters.some((voter) => this.#processOf(voter) === process))
      .map((process) => ({
        id: process.id,
        directoryId: process.directoryId,
        isVoter: false,
        isFetching: true,
        isCaughtUp: this.#isCaughtUp(process),
      }));
    return { leaderId, members: [...voters, ...observers], registeredIds: [...this.registeredControllers] };
  }

  /** A broker leaves out the cordoned directories that it no longer has. */
  #configOf(id: number): Record<string, string> {
    const { 'cordoned.log.dirs': cordoned, ...others } = this.brokers.get(id)!;
    if (cordoned === undefined) return others;
    const known = ['*', ...this.processes.get(id)!.config.get('log.dirs')!.split(',')];
    const paths = cordoned.split(',').filter((path) => known.includes(path));
    return { ...others, 'cordoned.log.dirs': paths.join() };
  }

  #state(): KafkaState {
    const brokers = [...this.brokers.keys()].map((id) =>
      this.#isFenced(id)
        ? { id, isFenced: true }
        : { id, isFenced: false, config: this.#configOf(id), replicaCounts: this.replicaCounts },
    );
    const { partitions, config, quotas: defaultQuotas, metadataLevel } = this;
    return structuredClone({
      brokers,
      partitions,
      config,
      defaultQuotas,
      metadataLevel,
      isMoving: this.#move !== undefined,
    });
  }
}
