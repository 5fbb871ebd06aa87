/**
 * Changes the members of several groups at random while records are produced: members join, leave, stop polling and are
 * killed.
 *
 * The members run in a few processes (java/GroupMembers.java or ../clients/group-members.ts), each with members of
 * every group, so that killing a process kills all of these. All groups go through the same changes at the same time.
 * GroupHistory checks the recorded events.
 *
 * In the group with both protocols, members of the consumer protocol never stall, and the first one joins only a stable
 * group. Otherwise, the group could convert to the classic protocol and back before its classic members have rejoined,
 * and then reassign partitions that they still own. Kafka does this, too.
 */
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@skarab/base';
import type { KafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { ProgramProcess } from '../program-process.ts';
import { type GroupEvent, offsetsOf, parseGroupEvent } from './group-events.ts';
import { GroupHistory } from './group-history.ts';
import { GroupRoster, type GroupShape, isConsumerProtocol, type Member } from './group-roster.ts';
import { JavaProcess } from './java-process.ts';

const TOPIC = 'churned';
const MIN_PAUSE_MS = 200;
const MAX_PAUSE_MS = 1500;
const START_TIMEOUT_MS = 60_000;

/** Time limit for fencing one of two members with the same instance ID. */
const FENCE_TIMEOUT_MS = 15_000;

export type Groups = Readonly<Record<string, GroupShape>>;

export interface ChurnOptions {
  /** Whose consumers the members are: those of Java, or of @skarab/client (`clients/group-members.ts`). */
  readonly client: 'java' | 'skarab';
  readonly partitions: number;
  /** Per group. After a round, a group has at least half of them. */
  readonly maxMembers: number;
  readonly jvm: KafkaJvm;
  readonly bootstrapServers: string;
  readonly groups: Groups;
  readonly random: Random;
  /** Time for which a stalled member does not poll. */
  readonly stallMs: number;
  readonly sessionTimeoutMs: number;
}

/** The changes of a round. An intruder joins with the instance ID of an existing member. */
const CHANGES = ['join', 'join', 'join', 'join', 'leave', 'leave', 'leave', 'stall', 'kill', 'intrude'] as const;

export class GroupChurn {
  readonly #t: TestContext;
  readonly #options: ChurnOptions;
  readonly #events: GroupEvent[] = [];
  readonly #homes: ProgramProcess[] = [];
  readonly #roster: GroupRoster;
  /** Number of joins, leaves and crashes, by group. */
  readonly #changes = new Map<string, number>();
  #feed: ProgramProcess | undefined;
  #nextMember = 0;
  kills = 0;
  /** Per group. */
  stalls = 0;
  /** In all groups. */
  intruders = 0;

  constructor(t: TestContext, options: ChurnOptions) {
    this.#t = t;
    this.#options = options;
    this.#roster = new GroupRoster(options.sessionTimeoutMs);
  }

  get groups(): readonly string[] {
    return Object.keys(this.#options.groups);
  }

  /** Starts to produce, and adds the first member to each group. */
  async open(): Promise<void> {
    this.#feed = await this.#start('GroupFeed', TOPIC, String(this.#options.partitions), ...this.groups);
    const homes = Math.max(2, Math.ceil(this.#options.maxMembers / 10));
    while (this.#homes.length < homes) this.#homes.push(await this.#startMembers());
    for (const group of this.groups) this.#join(group);
  }

  /** Makes each change once, in random order. Afterwards, each group has at least half of `maxMembers`. */
  async round(): Promise<void> {
    const { random } = this.#options;
    const left = [...CHANGES];
    while (left.length > 0) {
      await sleep(MIN_PAUSE_MS + random.int(MAX_PAUSE_MS - MIN_PAUSE_MS));
      await this.#change(left.splice(random.int(left.length), 1)[0]!);
    }
    for (const group of this.groups)
      while (this.membersOf(group).length * 2 < this.#options.maxMembers) this.#join(group);
  }

  membersOf(group: string): string[] {
    return this.#roster.of(group).map(({ name }) => name);
  }

  /**
   * Number of times that members joined or left the group. A member that stalled or lost its partitions has done both.
   */
  changesOf(group: string): number {
    return this.#changes.get(group)! + 2 * Math.max(this.stalls, this.history(group).lost);
  }

  history(group: string): GroupHistory {
    return new GroupHistory(group, this.#events, this.#options.client);
  }

  /** Stops producing; resolves with the end offsets of the partitions. */
  async stopWriting(): Promise<ReadonlyMap<number, number>> {
    this.#feed!.send('');
    const wrote = () => this.#events.find(({ what }) => what === 'wrote');
    await this.#feed!.until(async () => wrote() !== undefined, 'everything is written');
    return offsetsOf(wrote()!);
  }

  /**
   * Closes all members.
   *
   * @throws Error if a process fails.
   */
  async close(): Promise<void> {
    for (const process of [...this.#homes, this.#feed!]) {
      const code = await process.finish();
      if (code !== 0) throw new Error(`a process exited with code ${code}\n${process.output}`);
    }
  }

  async #change(change: (typeof CHANGES)[number]): Promise<void> {
    if (change === 'kill') return this.#kill();
    if (change === 'stall') this.stalls++;
    for (const group of this.groups) {
      const members = this.#roster.of(group);
      const member = members[this.#options.random.int(members.length)];
      if (member === undefined || (change === 'join' && members.length < this.#options.maxMembers)) this.#join(group);
      else if (change === 'stall') this.#stall(member);
      else if (change === 'intrude') await this.#intrude(group);
      else this.#leave(member);
    }
  }

  #join(group: string): void {
    const { groups, random } = this.#options;
    const instanceId = this.#roster.freeInstanceId(group, groups[group]!, random);
    this.#roster.enter(this.#begin(group, instanceId));
    this.#count(group, 1);
  }

  #begin(group: string, instanceId: string | undefined): Member {
    const home = this.#homes[this.#options.random.int(this.#homes.length)]!;
    const name = `m${this.#nextMember++}`;
    const settings = this.#settingsOf(group);
    const id = instanceId === undefined ? {} : { 'group.instance.id': instanceId };
    const words = Object.entries({ ...settings, ...id }).map(([key, value]) => `${key}=${value}`);
    home.send(['join', group, name, ...words].join(' '));
    return { name, group, home, settings, instanceId, stallsUntilMs: 0 };
  }

  #settingsOf(group: string): Member['settings'] {
    const { kinds } = this.#options.groups[group]!;
    const kind = kinds[this.#nextMember % kinds.length]!;
    const members = this.#roster.of(group);
    const mayChangeType = () => this.history(group).isStable(this.membersOf(group), this.#options.partitions);
    const isFirst = !members.some(({ settings }) => isConsumerProtocol(settings));
    return isConsumerProtocol(kind) && isFirst && !mayChangeType() ? kinds[0]! : kind;
  }

  #stall(member: Member): void {
    const { stallMs, groups } = this.#options;
    if (groups[member.group]!.kinds.length > 1 && isConsumerProtocol(member.settings)) return;
    member.stallsUntilMs = Date.now() + stallMs;
    member.home.send(`stall ${member.name} ${stallMs}`);
  }

  /**
   * In the classic protocol, the existing member must be fenced, and in the consumer protocol the new one.
   *
   * @throws Error if this does not happen.
   */
  async #intrude(group: string): Promise<void> {
    const { generations } = this.history(group);
    const isSettled = ({ name, instanceId, stallsUntilMs }: Member): boolean =>
      instanceId !== undefined && generations.has(name) && stallsUntilMs + this.#options.sessionTimeoutMs < Date.now();
    const present = this.#roster.of(group).find(isSettled);
    if (present === undefined) return;
    this.intruders++;
    const isRefused = isConsumerProtocol(present.settings);
    if (!isRefused) this.#doom(present);
    const intruder = this.#begin(group, present.instanceId);
    if (isRefused) this.#doom(intruder);
    else {
      this.#roster.remove(present);
      this.#roster.enter(intruder);
      this.#count(group, 1);
    }
    const doomed = isRefused ? intruder : present;
    await doomed.home.until(async () => this.#roster.hasEnded(doomed), `${doomed.name} is fenced`, FENCE_TIMEOUT_MS);
  }

  #doom({ group, name }: Member): void {
    this.#onEvent({ what: 'doomed', group, member: name, atMs: Date.now(), words: [] });
  }

  #leave(member: Member): void {
    this.#roster.remove(member);
    this.#count(member.group, 1);
    member.home.send(`leave ${member.name}`);
  }

  /** Kills a process, possibly while its members are leaving, and starts another one. */
  async #kill(): Promise<void> {
    const [home] = this.#homes.splice(this.#options.random.int(this.#homes.length), 1);
    this.kills++;
    await home!.kill();
    for (const member of this.#roster.everyone.filter((one) => one.home === home && !this.#roster.hasEnded(one))) {
      const { group, name } = member;
      if (this.#roster.remove(member)) this.#count(group, 1);
      const event = { group, member: name, atMs: Date.now(), words: [] };
      // The group may have removed a stalled member, which has had no time to learn of that.
      const isStalled = event.atMs < member.stallsUntilMs + this.#options.sessionTimeoutMs;
      if (isStalled) this.#onEvent({ ...event, what: 'awoke' });
      this.#onEvent({ ...event, what: 'killed' });
    }
    this.#homes.push(await this.#startMembers());
  }

  #onEvent(event: GroupEvent): void {
    this.#events.push(event);
    this.#roster.onEvent(event);
  }

  #count(group: string, changes: number): void {
    this.#changes.set(group, (this.#changes.get(group) ?? 0) + changes);
  }

  #startMembers(): Promise<ProgramProcess> {
    const { client, bootstrapServers } = this.#options;
    if (client === 'java') return this.#start('GroupMembers', TOPIC);
    const args = [join(import.meta.dirname, '../clients/group-members.ts'), bootstrapServers, TOPIC];
    return this.#listen(new ProgramProcess(this.#t, process.execPath, args), 'group-members.ts');
  }

  async #start(program: string, ...args: readonly string[]): Promise<ProgramProcess> {
    const { jvm, bootstrapServers } = this.#options;
    const classes = await jvm.compile(join(import.meta.dirname, 'java', `${program}.java`));
    const started = new JavaProcess(this.#t, jvm, 'kafka-run-class', [program, bootstrapServers, ...args], classes);
    return this.#listen(started, program);
  }

  /** Resolves when the program is ready. */
  async #listen(started: ProgramProcess, program: string): Promise<ProgramProcess> {
    let isReady = false;
    started.onLine((line) => {
      if (line === 'ready') isReady = true;
      const event = parseGroupEvent(line);
      if (event !== undefined) this.#onEvent(event);
    });
    await started.until(async () => isReady, `${program} is ready`, START_TIMEOUT_MS);
    return started;
  }
}
