/**
 * A consumer group whose members join, leave and die at random.
 */
import assert from 'node:assert/strict';
import type { Admin } from '../clients/admin.ts';
import { ApplicationMember } from '../clients/application-member.ts';
import { ClassicMember } from '../clients/classic-member.ts';
import { GroupMember } from '../clients/group-member.ts';
import type { Member } from '../clients/member.ts';
import { Owners } from '../clients/owners.ts';
import { Producer } from '../clients/producer.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { allEqual } from '../cluster/validation.ts';
import { REPLICATION_FACTOR, TOPIC } from '../scenarios/scenario.ts';
import { MemberChurn } from './member-churn.ts';
import { FIRST_CLIENT, RECOVERY_MS, type TopicConfigs, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

/** `group.consumer.session.timeout.ms` of the brokers. */
export const SESSION_TIMEOUT_MS = 6000;
/**
 * The time limit for the group to become stable. It is long because a member may miss the response that revokes its
 * partitions. The coordinator must then fence that member first.
 */
const STABLE_MS = 60_000;
const GROUP = 'churning';
const PARTITIONS = 4;
const MAX_MEMBERS = 6;
const MAX_PAUSE_MS = 4000;
const MAX_CHANGE_MS = 10_000;
/** The fraction of the members that use the classic protocol. */
const CLASSIC_SHARE = 0.3;
/**
 * The instance IDs of static members. Each protocol has its own IDs. The reason is that a static member of the consumer
 * protocol cannot replace a dead member until the dead member's session has expired.
 */
const INSTANCE_IDS: readonly string[] = ['a', 'b', 'c'];
const CLASSIC_INSTANCE_IDS: readonly string[] = ['d', 'e'];
/** The properties and methods of a group member that this workload uses. */
type ChurnMember = Pick<Member, 'start' | 'kill' | 'leave' | 'owned' | 'memberEpoch' | 'instanceId'>;

const ASSIGNORS: readonly (string | null)[] = ['uniform', 'range', null];

export class Churn extends WritingWorkload implements Workload {
  readonly #owners: Owners;
  readonly #turnover: MemberChurn<ChurnMember>;
  readonly #leaving = new Set<Promise<void>>();
  #nextProcess = FIRST_CLIENT + 11;
  readonly #isCooperative: boolean;
  readonly #hasApplications: boolean;

  /** With `hasApplications`, the members are consumers of @skarab/client. */
  constructor(simulation: Simulation, admin: Admin, configs: TopicConfigs, hasApplications = false) {
    super(simulation, admin, configs);
    this.#hasApplications = hasApplications;
    this.#isCooperative = simulation.random.int(2) === 0;
    this.#owners = new Owners(TOPIC, PARTITIONS, () => simulation.clock.monotonicMs());
    for (let i = 0; i < PARTITIONS; i++)
      this.producers.push(new Producer(simulation, FIRST_CLIENT + 1 + i, TOPIC, i, { maxPauseMs: MAX_PAUSE_MS }));
    this.#turnover = new MemberChurn(simulation, {
      maxMembers: MAX_MEMBERS,
      maxPauseMs: MAX_CHANGE_MS,
      join: () => this.#join(),
      leave: (member) => this.#leave(member),
    });
  }

  async open(): Promise<void> {
    await this.createTopic(TOPIC, PARTITIONS);
    for (const producer of this.producers) producer.start();
    this.#turnover.start();
  }

  async close(): Promise<void> {
    const { simulation } = this;
    this.#turnover.settle(2);
    await simulation.run('some leave', Promise.all(this.#leaving), RECOVERY_MS);
    await this.stopAll('producers', this.producers);

    // Waits until the sessions of dead members have expired.
    await simulation.pass(3 * SESSION_TIMEOUT_MS);
    await simulation.until('the group is stable', () => this.#isStable, STABLE_MS);
    await simulation.until('all records are delivered and committed', () => this.#isDone, RECOVERY_MS);
    const epoch = this.#epoch;
    await simulation.pass(2 * SESSION_TIMEOUT_MS);
    assert.ok(this.#isStable, 'the group must stay stable');
    assert.equal(this.#epoch, epoch, 'its epoch must not change');

    await simulation.run(
      'all leave',
      Promise.all([...this.#turnover.members].map((member) => member.leave(true))),
      RECOVERY_MS,
    );
    await allEqual(simulation, TOPIC, PARTITIONS, REPLICATION_FACTOR);
  }

  #join(): ChurnMember {
    const member = this.#hasApplications ? this.#application() : this.#handWritten();
    member.start();
    return member;
  }

  #application(): ApplicationMember {
    return new ApplicationMember(this.simulation, this.#nextProcess++, { ...this.#group, instanceId: null });
  }

  #handWritten(): Member {
    return this.simulation.random.next() < CLASSIC_SHARE ? this.#classicMember() : this.#consumerMember();
  }

  #classicMember(): ClassicMember {
    return new ClassicMember(this.simulation, this.#nextProcess++, {
      ...this.#group,
      instanceId: this.#someInstanceId(CLASSIC_INSTANCE_IDS),
      partitions: PARTITIONS,
      isCooperative: this.#isCooperative,
    });
  }

  #consumerMember(): GroupMember {
    const { random } = this.simulation;
    return new GroupMember(this.simulation, this.#nextProcess++, {
      ...this.#group,
      instanceId: this.#someInstanceId(INSTANCE_IDS),
      assignor: ASSIGNORS[random.int(ASSIGNORS.length)]!,
    });
  }

  /** Returns an unused instance ID, or null in half of the cases. */
  #someInstanceId(ids: readonly string[]): string | null {
    const instanceId = ids[this.simulation.random.int(2 * ids.length)] ?? null;
    return [...this.#turnover.members].some((member) => member.instanceId === instanceId) ? null : instanceId;
  }

  get #group() {
    return { groupId: GROUP, topic: TOPIC, sessionTimeoutMs: SESSION_TIMEOUT_MS, owners: this.#owners };
  }

  #leave(member: ChurnMember): void {
    const left = member.leave(this.simulation.random.int(2) === 0);
    this.#leaving.add(left);
    left.then(
      () => this.#leaving.delete(left),
      (error: unknown) => this.simulation.violation(error),
    );
  }

  /** True if every partition has one owner among the members, and all members have the same epoch. */
  get #isStable(): boolean {
    const members = [...this.#turnover.members];
    const owned = members.flatMap((member) => member.owned);
    return owned.length === PARTITIONS && new Set(owned).size === PARTITIONS && this.#epoch !== undefined;
  }

  /** The common epoch or generation of all members; undefined if they differ. */
  get #epoch(): number | undefined {
    const epochs = new Set([...this.#turnover.members].map(({ memberEpoch }) => memberEpoch));
    return epochs.size === 1 ? [...epochs][0] : undefined;
  }

  get #isDone(): boolean {
    return this.producers.every(({ acknowledged }, i) => {
      const last = acknowledged.at(-1)?.offset ?? -1;
      return this.#owners.deliveredEndOf(i) > last && this.#owners.committedOf(i) > last;
    });
  }
}
