/**
 * Reconstructs from events which member owned which partition, and checks the rules of a group.
 *
 * A member owns a partition from its assignment until it has revoked the partition or was killed. If it reports the
 * partition as lost, its ownership ended with its last use, because it could not know earlier that it had been removed
 * from the group. Four cases are exempt from the checks:
 * - After a stall, a consumer may finish the records that it had before it learns that it was removed.
 * - Only the Java consumer may then take up an assignment from before the stall, and deliver its records while it
 *   reports the new generation. Such an assignment counts from its first commit.
 * - A doomed member, whose group.instance.id was taken over by another one, may continue until it is fenced.
 * - If the Java consumer is closed just after it has revoked partitions, it revokes them again.
 */
import { type GroupEvent, offsetsOf } from './group-events.ts';

/** A period in which a member owns a partition. */
interface Ownership {
  readonly member: string;
  readonly partition: number;
  fromMs: number;
  /** True if the Java consumer's assignment arrived just after a stall and has no commit yet: it may be outdated. */
  isDoubtful: boolean;
  /** Infinity while it lasts. */
  untilMs: number;
  /** Time of the last delivery or commit, or of the start. */
  lastMs: number;
}

const NOT_LISTED: ReadonlySet<string> = new Set(['delivered', 'committed', 'found']);

/** Events that only a current member reports. */
const AWAKENING: ReadonlySet<string> = new Set(['generation', 'committed']);

export class GroupHistory {
  readonly violations: string[] = [];
  /** Generations or epochs of the current members. */
  readonly generations = new Map<string, number>();
  highestGeneration = 0;
  /** Time of the last change of an ownership or generation. */
  changedMs = 0;
  /** The events of the members, as text. */
  readonly memberEvents: string[] = [];
  /** Number of deliveries. */
  delivered = 0;
  /** Number of deliveries by stalled or doomed members, which may no longer own the partition. */
  deliveredLate = 0;
  /** Number of times that a member lost partitions. */
  lost = 0;
  /** Number of checks of the committed offsets. */
  looks = 0;
  readonly #isJava: boolean;
  readonly #ownerships: Ownership[] = [];
  /** Current ownerships by member and partition. */
  readonly #owned = new Map<string, Ownership>();
  /** Members that have stalled and have not received the current state of the group. */
  readonly #outdated = new Set<string>();
  /** Members that must be fenced. */
  readonly #doomed = new Set<string>();
  readonly #deliveredEnds = new Map<number, number>();
  readonly #committed = new Map<number, number>();
  readonly #acknowledged = new Map<number, number>();

  /** `events` may contain other groups and be in any order. */
  constructor(group: string, events: readonly GroupEvent[], client: 'java' | 'skarab') {
    this.#isJava = client === 'java';
    const own = events.filter((event) => event.group === group);
    own.sort(inOrder);
    for (const [i, event] of own.entries()) {
      const isClosing = this.#isJava && event.what === 'revoked' && isLastBeforeLeaving(own, i);
      this.#take(isClosing ? this.#withoutRepetitions(event) : event);
    }
    this.#findOverlaps();
  }

  /** True if each partition has one owner among the members, and all members have the same generation. */
  isStable(members: readonly string[], partitions: number): boolean {
    const owned = new Set([...this.#owned.values()].map(({ partition }) => partition));
    const generations = new Set(members.map((member) => this.generations.get(member)));
    return (
      this.#owned.values().every(({ member }) => members.includes(member)) &&
      owned.size === partitions &&
      this.#owned.size === partitions &&
      generations.size === 1 &&
      !generations.has(undefined)
    );
  }

  /** True if all records before these end offsets were delivered and committed. */
  isDone(ends: ReadonlyMap<number, number>): boolean {
    return [...ends].every(([at, end]) => this.#deliveredEnds.get(at) === end && this.#committed.get(at) === end);
  }

  /** The longest time without an owner between two ownerships of a partition. */
  get longestGapMs(): number {
    let longest = 0;
    for (const owned of this.#byPartition().values()) {
      let freeMs = owned[0]!.fromMs;
      for (const { fromMs, untilMs } of owned) {
        longest = Math.max(longest, fromMs - freeMs);
        freeMs = Math.max(freeMs, untilMs);
      }
    }
    return longest;
  }

  /** Leaves out the partitions that the member has owned and has given up already. */
  #withoutRepetitions(revoked: GroupEvent): GroupEvent {
    const earlier = this.#ownerships
      .filter(({ member }) => member === revoked.member)
      .map(({ partition }) => partition);
    const owned = this.#ownedBy(revoked.member);
    const words = revoked.words.filter((word) => owned.includes(Number(word)) || !earlier.includes(Number(word)));
    return { ...revoked, words };
  }

  #take(event: GroupEvent): void {
    const { what, member, atMs, words } = event;
    if (!NOT_LISTED.has(what)) this.memberEvents.push([atMs, member, what, ...words].join(' '));
    if (AWAKENING.has(what)) this.#outdated.delete(member);

    switch (what) {
      case 'assigned':
        for (const word of words) this.#begin(member, Number(word), atMs);
        break;
      case 'revoked':
        for (const word of words) this.#end(member, Number(word), atMs);
        break;
      case 'lost':
        this.#lose(member, atMs);
        break;
      case 'generation':
        this.#changeGeneration(event);
        break;
      case 'delivered':
        this.#deliver(event);
        break;
      case 'committed':
        this.#commit(event);
        break;
      case 'found':
        this.#find(event);
        break;
      case 'awoke':
        this.#outdated.add(member);
        break;
      case 'doomed':
        this.#doomed.add(member);
        break;
      case 'fenced':
        this.#fence(event);
        break;
      case 'left':
      case 'killed':
        this.#leave(member, what, atMs);
        break;
      default:
        this.#violate(atMs, `${member} ${what} ${words.join(' ')}`);
    }
  }

  #begin(member: string, partition: number, atMs: number): void {
    this.changedMs = atMs;
    const key = keyOf(member, partition);
    if (this.#owned.has(key))
      this.#violate(atMs, `${member} is assigned partition ${partition}, which it already owns`);
    const isDoubtful = this.#isJava && this.#outdated.has(member);
    const untilMs = Number.POSITIVE_INFINITY;
    const ownership = { member, partition, fromMs: atMs, isDoubtful, untilMs, lastMs: atMs };
    this.#ownerships.push(ownership);
    this.#owned.set(key, ownership);
  }

  #end(member: string, partition: number, atMs: number, isLost = this.#isLate(member)): void {
    this.changedMs = atMs;
    const key = keyOf(member, partition);
    const owned = this.#owned.get(key);
    if (owned === undefined) this.#violate(atMs, `${member} revokes partition ${partition}, which it does not own`);
    else owned.untilMs = isLost || owned.isDoubtful ? owned.lastMs : atMs;
    this.#owned.delete(key);
  }

  /** A removed member has lost all its partitions, even if it reports only some of them or already revoked ones. */
  #lose(member: string, atMs: number): void {
    this.lost++;
    for (const partition of this.#ownedBy(member)) this.#end(member, partition, atMs, true);
  }

  #fence({ member, atMs, words }: GroupEvent): void {
    this.generations.delete(member);
    for (const partition of this.#ownedBy(member)) this.#end(member, partition, atMs, true);
    if (!this.#doomed.has(member)) this.#violate(atMs, `${member} is fenced ${words.join(' ')}`);
  }

  /** True if the member may have been removed from the group without knowing it. */
  #isLate(member: string): boolean {
    return this.#outdated.has(member) || this.#doomed.has(member);
  }

  #leave(member: string, what: string, atMs: number): void {
    this.generations.delete(member);
    for (const partition of this.#ownedBy(member)) {
      if (what === 'left') this.#violate(atMs, `${member} has left without revoking partition ${partition}`);
      this.#end(member, partition, atMs);
    }
  }

  #ownedBy(member: string): number[] {
    return [...this.#owned.values()].filter((owned) => owned.member === member).map(({ partition }) => partition);
  }

  /** Called when a member uses a partition. */
  #use(member: string, partition: number, atMs: number, what: string): void {
    const owned = this.#owned.get(keyOf(member, partition));
    if (owned === undefined) this.#violate(atMs, `${member} has ${what} of partition ${partition} without owning it`);
    else if (!this.#isLate(member)) {
      owned.lastMs = atMs;
      if (owned.isDoubtful) owned.fromMs = atMs;
      owned.isDoubtful = false;
    }
  }

  #changeGeneration({ member, atMs, words }: GroupEvent): void {
    const generation = Number(words[0]);
    this.changedMs = atMs;
    this.generations.set(member, generation);
    this.highestGeneration = Math.max(this.highestGeneration, generation);
  }

  #deliver({ member, atMs, words }: GroupEvent): void {
    const [partition, first, next] = words.map(Number) as [number, number, number];
    const end = this.#deliveredEnds.get(partition) ?? 0;
    if (this.#owned.get(keyOf(member, partition))?.isDoubtful !== true)
      this.#use(member, partition, atMs, `records from ${first}`);
    if (first > end)
      this.#violate(atMs, `${member} received ${partition}-${first}, but ${partition}-${end} was never delivered`);
    this.#deliveredEnds.set(partition, Math.max(end, next));
    this.delivered += next - first;
    if (this.#isLate(member)) this.deliveredLate += next - first;
  }

  #commit({ member, atMs, words }: GroupEvent): void {
    const [partition, offset] = words.map(Number) as [number, number];
    this.#use(member, partition, atMs, `committed ${offset}`);
    this.#acknowledged.set(partition, Math.max(this.#acknowledged.get(partition) ?? 0, offset));
  }

  /** Checks the committed offsets: they must not be lower than in earlier checks and earlier acknowledged commits. */
  #find(event: GroupEvent): void {
    const found = offsetsOf(event);
    this.looks++;
    for (const before of [this.#committed, this.#acknowledged])
      for (const [partition, offset] of before)
        if ((found.get(partition) ?? 0) < offset)
          this.#violate(
            event.atMs,
            `the committed offset of partition ${partition} is ${found.get(partition)} instead of at least ${offset}`,
          );
    for (const [partition, offset] of found) this.#committed.set(partition, offset);
  }

  #byPartition(): Map<number, Ownership[]> {
    const inTime = this.#ownerships.toSorted((a, b) => a.fromMs - b.fromMs);
    return Map.groupBy(inTime, ({ partition }) => partition);
  }

  #findOverlaps(): void {
    for (const owned of this.#byPartition().values()) {
      for (const [i, later] of owned.entries()) {
        if (later.isDoubtful || later.fromMs === later.untilMs) continue;
        const other = owned.slice(0, i).find((one) => !one.isDoubtful && one.untilMs > later.fromMs);
        if (other === undefined) continue;
        const { member, partition, fromMs } = later;
        this.#violate(
          fromMs,
          `${member} is assigned partition ${partition}, which ${other.member} owns until ${other.untilMs}`,
        );
      }
    }
  }

  #violate(atMs: number, text: string): void {
    this.violations.push(`${atMs}: ${text}`);
  }
}

function isLastBeforeLeaving(events: readonly GroupEvent[], index: number): boolean {
  return events.find(({ member }, i) => i > index && member === events[index]!.member)?.what === 'left';
}

/**
 * Sorts by time. Events of the same millisecond keep their order, except that checks of committed offsets come before
 * commits.
 */
function inOrder(a: GroupEvent, b: GroupEvent): number {
  return timeOf(a) - timeOf(b);
}

function timeOf({ what, atMs }: GroupEvent): number {
  return what === 'found' ? atMs - 0.5 : atMs;
}

function keyOf(member: string, partition: number): string {
  return `${member} ${partition}`;
}
