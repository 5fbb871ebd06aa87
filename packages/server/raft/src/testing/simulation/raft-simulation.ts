/**
 * Simulates a quorum with random faults. Runs with the same seed are identical.
 *
 * A run begins with a fault phase, in which these events occur:
 * - Messages are delayed, lost, duplicated and reordered, and links are cut.
 * - Nodes crash, stop and restart.
 * - Voters are added and removed.
 * - Snapshots are written and logs are truncated.
 *
 * Then all faults end, and every node has to catch up within a deadline. The invariants are checked after each event,
 * and a `Violation` names the broken one. Modelled on org.apache.kafka.raft.RaftEventSimulationTest.
 */
import { type Random, seededRandom } from '@skarab/base';
import { ApiKey, newAddRaftVoterRequest, newRemoveRaftVoterRequest } from '@skarab/protocol';
import type { ReplicaKey } from '../../core/replica-key.ts';
import type { VoterSet } from '../../core/voter-set.ts';
import { SimulatedTime } from './simulated-clock.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import { endpointOf, SimulatedNode } from './simulated-node.ts';
import { CommittedStates } from './simulated-state-machine.ts';
import { Violation } from './violation.ts';

const CONTEXT = { listener: 'CONTROLLER', apiVersion: 18 };
/** How long the nodes may take to catch up after the fault phase. */
const SETTLING_MS = 20_000;
/** Length of the fault phase, in simulated time. */
const FAULT_PHASE_MS = 2500;

export interface SimulationOptions {
  readonly seed: number;
  readonly onTrace?: (line: string) => void;
}

export interface SimulationResult {
  /** Hash of the whole trace; equal for identical runs. */
  readonly traceHash: number;
  readonly eventCount: number;
  readonly epochs: number;
  readonly committedOffset: number;
  readonly snapshotsLoaded: number;
  readonly voterChanges: number;
}

/**
 * Runs one simulation.
 *
 * @throws Violation if an invariant is broken.
 */
export async function simulate(options: SimulationOptions): Promise<SimulationResult> {
  const simulation = new RaftSimulation(options);
  return simulation.run();
}

class RaftSimulation {
  readonly #options: SimulationOptions;
  readonly #random: Random;
  readonly #time = new SimulatedTime();
  readonly #network: SimulatedNetwork;
  readonly #book = new CommittedStates();
  readonly #nodes: SimulatedNode[];
  readonly #leaders = new Map<number, number>();
  readonly #highWatermarks = new Map<SimulatedNode, { raft: object | null; offset: number }>();
  /** The voter set that each node had before the current event. */
  readonly #votersBefore = new Map<SimulatedNode, VoterSet>();
  #violation: Error | null = null;
  #traceHash = 0;
  #eventCount = 0;
  #appendCount = 0;
  #voterChanges = 0;
  #hasFaults = true;
  readonly #isStatic: boolean;

  constructor(options: SimulationOptions) {
    this.#options = options;
    const random = seededRandom(options.seed);
    this.#random = random;
    this.#network = new SimulatedNetwork(this.#time, random);
    this.#network.onDelivery = (text) => this.#trace(text);
    this.#isStatic = random.int(4) === 0;

    const voterCount = 1 + random.int(5);
    const observerCount = random.int(3);
    const voterIds = Array.from({ length: voterCount }, (_, index) => index + 1);
    const ids = Array.from({ length: voterCount + observerCount }, (_, index) => index + 1);

    this.#nodes = ids.map(
      (id) =>
        new SimulatedNode({
          id,
          bootstrapIds: ids,
          voterIds,
          isStatic: this.#isStatic,
          canBecomeVoter: id <= voterCount || random.int(3) > 0,
          autoJoin: random.int(4) === 0,
          time: this.#time,
          random,
          network: this.#network,
          book: this.#book,
          onViolation: (violation) => {
            this.#violation ??= violation;
          },
        }),
    );
  }

  async run(): Promise<SimulationResult> {
    for (const node of this.#nodes) this.#time.at(this.#random.int(100), () => node.start());
    this.#beginFaults();
    await this.#runUntil(FAULT_PHASE_MS);
    this.#endFaults();
    await this.#settle();
    return {
      traceHash: this.#traceHash,
      eventCount: this.#eventCount,
      epochs: this.#leaders.size,
      committedOffset: this.#book.endOffset,
      snapshotsLoaded: this.#nodes.reduce((sum, { state }) => sum + (state?.snapshotCount ?? 0), 0),
      voterChanges: this.#voterChanges,
    };
  }

  /** Schedules each kind of fault to occur at random intervals. The numbers are the mean intervals in milliseconds. */
  #beginFaults(): void {
    const network = this.#network;
    const random = this.#random;
    network.lossPerMille = random.int(40);
    network.duplicationPerMille = random.int(40);
    network.slowPerMille = random.int(60);
    this.#every(25, () => this.#append());
    this.#every(300, () => this.#pick().snapshot());
    this.#every(400 + random.int(1000), () => this.#killAndRestart());
    this.#every(400 + random.int(1000), () => this.#cutLinks());
    this.#every(2000, () => this.#resign());
    this.#every(3000, () => this.#stopAndRestart());
    if (this.#isStatic) this.#every(1500, () => this.#upgrade());
    this.#every(600, () => this.#changeVoters());
    if (!this.#isStatic) this.#every(2000, () => this.#replaceDisk());
  }

  #endFaults(): void {
    const network = this.#network;
    this.#hasFaults = false;
    network.heal();
    network.lossPerMille = 0;
    network.duplicationPerMille = 0;
    network.slowPerMille = 0;
    for (const node of this.#nodes) if (!node.isAlive) node.start();
    this.#trace('faults ended');
    this.#keepAppending();
  }

  #keepAppending(): void {
    this.#append();
    this.#time.after(25, () => this.#keepAppending());
  }

  /** Waits until every node has a newly committed record. */
  async #settle(): Promise<void> {
    const before = this.#book.endOffset;
    const deadlineMs = this.#time.nowMs + SETTLING_MS;
    const isSettled = (): boolean => {
      const reached = this.#nodes.map(({ state }) => state?.stable.endOffset ?? 0);
      return Math.min(...reached) > before && this.#leaderOf() !== null;
    };

    while (!isSettled()) {
      if (this.#time.nowMs >= deadlineMs) {
        const states = this.#nodes.map(
          ({ id, raft, state }) =>
            `${id}: ${raft?.role} epoch ${raft?.epoch} committed ${raft?.highWatermark} end ${raft?.logEndOffset} state ${state?.stable.endOffset}`,
        );
        throw new Violation(
          `the nodes did not all advance past offset ${before} after the recovery: ${states.join('; ')}`,
        );
      }
      await this.#runUntil(Math.min(this.#time.nowMs + 50, deadlineMs));
    }
  }

  #leaderOf(): SimulatedNode | null {
    return this.#nodes.find(({ id, state, raft }) => raft?.role === 'leader' && state?.leader.leaderId === id) ?? null;
  }

  async #runUntil(untilMs: number): Promise<void> {
    while (this.#time.step(untilMs)) {
      await microtasks();
      this.#eventCount++;
      if (this.#violation !== null) throw this.#violation;
      this.#check();
    }
  }

  #check(): void {
    for (const node of this.#nodes) {
      node.check();
      const { raft, id } = node;
      if (raft === null) continue;
      if (raft.role === 'leader') {
        const known = this.#leaders.get(raft.epoch);
        if (known !== undefined && known !== id)
          throw new Violation(`nodes ${known} and ${id} lead epoch ${raft.epoch}`);
        if (known === undefined) this.#trace(`node ${id} leads epoch ${raft.epoch}`);
        this.#leaders.set(raft.epoch, id);
      }
      this.#checkHighWatermark(node);
      this.#votersBefore.set(node, raft.voters);
    }
  }

  #checkHighWatermark(node: SimulatedNode): void {
    const { raft, id } = node;
    if (raft === null || raft.highWatermark === null) return;
    const before = this.#highWatermarks.get(node);
    const offset = raft.highWatermark;
    if (before?.raft === raft && before.offset === offset) return;
    if (before?.raft === raft && before.offset > offset) {
      throw new Violation(`the high watermark of node ${id} decreased from ${before.offset} to ${offset}`);
    }
    this.#highWatermarks.set(node, { raft, offset });
    this.#trace(`node ${id} ${raft.role} committed ${offset}`);
    if (raft.role === 'leader') this.#checkMajority(node, offset);
  }

  /**
   * Checks that a majority of the voters has all records before the high watermark on disk. The check passes if this
   * holds for the leader's voter set either before or after the current event.
   */
  #checkMajority(leader: SimulatedNode, offset: number): void {
    const { voters, epoch } = leader.raft!;
    const lastEpoch = leader.log.epochs.at(-1);
    if (lastEpoch?.epoch === epoch && offset <= lastEpoch.startOffset) {
      throw new Violation(`the high watermark ${offset} of node ${leader.id} includes no record of its epoch ${epoch}`);
    }
    const before = this.#votersBefore.get(leader) ?? voters;
    if (this.#isOnMajority(voters, offset) || this.#isOnMajority(before, offset)) return;
    throw new Violation(
      `no majority of [${voters.ids}] has the log up to the high watermark ${offset} of node ${leader.id}`,
    );
  }

  #isOnMajority(voters: VoterSet, offset: number): boolean {
    let count = 0;
    for (const { key } of voters) {
      const { isAlive, log, directoryId } = this.#nodes.find(({ id }) => id === key.id)!;
      const hasOtherDisk = key.directoryId !== null && key.directoryId !== directoryId;
      if (!hasOtherDisk && (isAlive ? log.durableEndOffset : log.endOffset) >= offset) count++;
    }
    return count * 2 > voters.size;
  }

  #append(): void {
    for (const node of this.#nodes) {
      const value = Buffer.from(`value ${this.#appendCount}`);
      if (!node.append([value])) continue;
      this.#appendCount++;
      this.#trace(`node ${node.id} appends ${this.#appendCount}`);
    }
  }

  #killAndRestart(): void {
    const node = this.#pick();
    if (!node.isAlive) return;
    this.#trace(`kill ${node.id}`);
    node.kill();
    this.#restartWithin(600, node);
  }

  #stopAndRestart(): void {
    const node = this.#pick();
    if (!node.isAlive) return;
    this.#trace(`stop ${node.id}`);
    void node.stop().then(() => this.#restartWithin(300, node));
  }

  /**
   * Replaces the disk of one node, but only if no other voter is currently missing its disk. So a majority of the
   * voters keeps its data until this node has become a voter again.
   */
  #replaceDisk(): void {
    const leader = this.#leaderOf();
    const node = this.#pick();
    if (leader === null || leader === node || !node.options.canBecomeVoter) return;
    const { voters, highWatermark, logEndOffset } = leader.raft!;
    if (voters.size < 3 || !this.#haveDisks(voters) || highWatermark !== logEndOffset) return;
    this.#trace(`replace the disk of ${node.id}`);
    node.replaceDisk();
    this.#restartWithin(300, node);
  }

  #haveDisks(voters: VoterSet): boolean {
    const hasDisk = ({ id, directoryId }: ReplicaKey): boolean =>
      this.#nodes.some((node) => node.id === id && (directoryId === null || node.directoryId === directoryId));
    return [...voters].every(({ key }) => hasDisk(key));
  }

  #cutLinks(): void {
    const network = this.#network;
    const isOneWay = this.#random.int(3) === 0;
    const victim = this.#pick().id;
    const isAlone = this.#random.int(2) === 0;
    for (const { id } of this.#nodes) {
      if (id === victim || (!isAlone && this.#random.int(2) === 0)) continue;
      network.cut(victim, id);
      if (!isOneWay) network.cut(id, victim);
    }
    this.#trace(`cut ${victim}`);
    this.#time.after(this.#random.int(900), () => network.heal());
  }

  #resign(): void {
    const leader = this.#leaderOf();
    if (leader === null) return;
    this.#trace(`resign ${leader.id}`);
    leader.raft!.resign(leader.raft!.epoch);
  }

  /** Turns a static quorum into a dynamic one. */
  #upgrade(): void {
    const reason = this.#leaderOf()?.raft?.upgradeKraftVersion(1, false);
    this.#trace(`upgrade: ${reason}`);
  }

  #changeVoters(): void {
    const leader = this.#leaderOf();
    const { id, options, directoryId } = this.#pick();
    if (leader === null) return;

    const raft = leader.raft!;
    // Removing a voter while another one has lost its disk could leave the quorum without a majority.
    if (!this.#haveDisks(raft.voters)) return;
    this.#trace(`change voter ${id} at ${leader.id}`);

    if (raft.voters.get(id) !== undefined) {
      if (raft.voters.size <= 1) return;
      const request = newRemoveRaftVoterRequest({ clusterId: null, voterId: id, voterDirectoryId: directoryId });
      raft.handle(ApiKey.REMOVE_RAFT_VOTER, request, CONTEXT).then(({ errorCode }) => this.#onVoterChange(errorCode));
    } else if (options.canBecomeVoter) {
      const request = newAddRaftVoterRequest({
        clusterId: null,
        voterId: id,
        voterDirectoryId: directoryId,
        listeners: [endpointOf(id)],
        ackWhenCommitted: this.#random.int(2) === 0,
      });
      raft.handle(ApiKey.ADD_RAFT_VOTER, request, CONTEXT).then(({ errorCode }) => this.#onVoterChange(errorCode));
    }
  }

  #onVoterChange(errorCode: number): void {
    this.#trace(`voter change: ${errorCode}`);
    if (errorCode === 0) this.#voterChanges++;
  }

  #restartWithin(maxMs: number, node: SimulatedNode): void {
    this.#time.after(this.#random.int(maxMs), () => {
      if (!node.isAlive) node.start();
    });
  }

  #pick(): SimulatedNode {
    return this.#nodes[this.#random.int(this.#nodes.length)]!;
  }

  /** Repeats an action at random intervals during the fault phase. */
  #every(meanMs: number, action: () => void): void {
    this.#time.after(this.#random.next() * 2 * meanMs, () => {
      if (!this.#hasFaults) return;
      action();
      this.#every(meanMs, action);
    });
  }

  #trace(line: string): void {
    const text = `${this.#time.nowMs.toFixed(3)} ${line}`;
    let hash = this.#traceHash;
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193) >>> 0;
    this.#traceHash = hash;
    this.#options.onTrace?.(text);
  }
}

/** Runs all pending promise callbacks. */
function microtasks(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
