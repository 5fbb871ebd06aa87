/**
 * A share group whose members join, leave and die at random. Each record is delivered until it is accepted.
 */
import type { Admin } from '../clients/admin.ts';
import type { ApplicationShareMember } from '../clients/application-share-member.ts';
import { Producer } from '../clients/producer.ts';
import { ShareDeliveryTracker } from '../clients/share-delivery-tracker.ts';
import { ShareMember } from '../clients/share-member.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { allEqual } from '../cluster/validation.ts';
import { PARTITIONS, REPLICATION_FACTOR, TOPIC } from '../scenarios/scenario.ts';
import { MemberChurn } from './member-churn.ts';
import { FIRST_CLIENT, RECOVERY_MS, type TopicConfigs, type Workload } from './workload.ts';
import { WritingWorkload } from './writing-workload.ts';

/** `group.share.record.lock.duration.ms` of the brokers. */
export const LOCK_DURATION_MS = 3000;
const GROUP = 'sharing';
const MAX_MEMBERS = 4;
const MAX_PAUSE_MS = 300;
const MAX_CHANGE_MS = 4000;
/**
 * The time limit until all records are accepted. It is long because the share state of a partition may fail to
 * initialize. The coordinator then waits 30 s before it retries, since an earlier retry could reset accepted records.
 */
const ACCEPTED_MS = 3 * RECOVERY_MS;
/** Time until all brokers have applied a configuration. */
const CONFIG_MS = 2000;

export class Shared extends WritingWorkload implements Workload {
  readonly #tracker = new ShareDeliveryTracker(TOPIC, PARTITIONS);
  readonly #turnover: MemberChurn<ShareMember | ApplicationShareMember>;
  readonly #Members: typeof ShareMember | typeof ApplicationShareMember;
  #nextProcess = FIRST_CLIENT + 11;

  /** `Members` is the class from which the workload creates the group's members. */
  constructor(
    simulation: Simulation,
    admin: Admin,
    configs: TopicConfigs,
    Members: typeof ShareMember | typeof ApplicationShareMember = ShareMember,
  ) {
    super(simulation, admin, configs);
    this.#Members = Members;
    for (let i = 0; i < PARTITIONS; i++)
      this.producers.push(new Producer(simulation, FIRST_CLIENT + 1 + i, TOPIC, i, { maxPauseMs: MAX_PAUSE_MS }));
    this.#turnover = new MemberChurn(simulation, {
      maxMembers: MAX_MEMBERS,
      maxPauseMs: MAX_CHANGE_MS,
      join: () => this.#join(),
      leave: (member) => void member.stop().catch((error: unknown) => simulation.violation(error)),
    });
  }

  async open(): Promise<void> {
    const { simulation } = this;
    await this.createTopic(TOPIC, PARTITIONS);
    const configured = this.admin.configureGroup(GROUP, { 'share.auto.offset.reset': 'earliest' });
    await simulation.run('the group is configured', configured, RECOVERY_MS);
    await simulation.pass(CONFIG_MS);
    for (const producer of this.producers) producer.start();
    this.#turnover.start();
  }

  async close(): Promise<void> {
    const { simulation } = this;
    this.#turnover.settle(2);
    await this.stopAll('producers', this.producers);
    await simulation
      .until('all records are accepted', () => this.#isDone, ACCEPTED_MS)
      .catch((error: unknown) => {
        throw new Error(`${error}: ${this.#left} are not accepted`, { cause: error });
      });
    // Wait for the record locks to expire, so that any record whose acceptance was not persisted is delivered again.
    await simulation.pass(3 * LOCK_DURATION_MS);
    await simulation.until('all records are still accepted', () => this.#isDone, RECOVERY_MS);
    const leaving = [...this.#turnover.members].map((member) => member.stop());
    await simulation.run('all leave', Promise.all(leaving), RECOVERY_MS);
    await allEqual(simulation, TOPIC, PARTITIONS, REPLICATION_FACTOR);
  }

  #join(): ShareMember | ApplicationShareMember {
    const options = { groupId: GROUP, topic: TOPIC, tracker: this.#tracker };
    const member = new this.#Members(this.simulation, this.#nextProcess++, options);
    member.start();
    return member;
  }

  get #isDone(): boolean {
    return this.#left.every((offset) => offset === undefined);
  }

  /** For each partition, the first offset that has neither a confirmed acceptance nor one with an unknown outcome. */
  get #left(): (number | undefined)[] {
    return this.producers.map(({ acknowledged }, i) =>
      this.#tracker.firstLeft(i, (acknowledged.at(-1)?.offset ?? -1) + 1),
    );
  }
}
