/**
 * Tracks the expected members of each group and the free instance IDs.
 */
import type { Random } from '@skarab/base';
import type { ProgramProcess } from '../program-process.ts';
import type { GroupEvent } from './group-events.ts';

/** Configuration of a consumer. */
export type Settings = Readonly<Record<string, string>>;

export interface GroupShape {
  /**
   * New members alternate between these configurations. If they have different protocols, the classic one comes first.
   */
  readonly kinds: readonly Settings[];
  /** A new member is static if one of these instance IDs is free. */
  readonly instanceIds?: readonly string[];
}

export interface Member {
  readonly name: string;
  readonly group: string;
  readonly home: ProgramProcess;
  readonly settings: Settings;
  readonly instanceId: string | undefined;
  /** The member does not poll until this time. */
  stallsUntilMs: number;
}

/** Events that end a membership. */
const ENDS: ReadonlySet<string> = new Set(['left', 'killed', 'fenced']);

export function isConsumerProtocol(settings: Settings): boolean {
  return settings['group.protocol'] === 'consumer';
}

export class GroupRoster {
  /** All members that ever joined, in order. */
  readonly everyone: Member[] = [];
  /** Current members. */
  readonly #members = new Set<Member>();
  /** The last event of each former member. */
  readonly #ends = new Map<string, GroupEvent>();
  readonly #sessionTimeoutMs: number;

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs;
  }

  enter(member: Member): void {
    this.everyone.push(member);
    this.#members.add(member);
  }

  /** Returns true if this was a current member. */
  remove(member: Member): boolean {
    return this.#members.delete(member);
  }

  onEvent(event: GroupEvent): void {
    if (ENDS.has(event.what)) this.#ends.set(event.member, event);
  }

  hasEnded({ name }: Member): boolean {
    return this.#ends.has(name);
  }

  of(group: string): Member[] {
    return [...this.#members].filter((member) => member.group === group);
  }

  /** Returns an instance ID that a new member can use without fencing another one. */
  freeInstanceId(group: string, { instanceIds = [] }: GroupShape, random: Random): string | undefined {
    const free = instanceIds.filter((id) => {
      const last = this.everyone.findLast((one) => one.group === group && one.instanceId === id);
      return last === undefined || this.#hasFreed(last);
    });
    return free[random.int(Math.max(1, free.length))];
  }

  /**
   * In the classic protocol, a new member immediately replaces a dead one. In the consumer protocol, it is rejected
   * until the session expires.
   */
  #hasFreed({ name, settings }: Member): boolean {
    const end = this.#ends.get(name);
    if (end === undefined) return false;
    return (
      end.what !== 'killed' || !isConsumerProtocol(settings) || Date.now() > end.atMs + 1.5 * this.#sessionTimeoutMs
    );
  }
}
