/**
 * Lets time pass over groups of every type, in every way of being unused, to find out what the timers delete.
 *
 * Sessions last 45 seconds, offsets are retained for two minutes, and the expiry runs every ten seconds.
 */
import type { GroupType } from '../src/group/group.ts';
import type { GroupHost } from './group-host.ts';
import { GroupScript } from './group-script.ts';

interface Protocol {
  /** Makes `a` the only member of the group `g`. */
  readonly join: readonly string[];
  /** `EPOCH` stands for the member's epoch. */
  readonly heartbeat: string;
  readonly leave: string;
}

/** A new type of group does not compile until it is listed here. */
const PROTOCOLS: Readonly<Record<GroupType, Protocol>> = {
  classic: {
    join: ['join g client=a version=3 session=45000 protocols=range:t1', 'advance 0', 'sync g member=a~1 gen=1'],
    heartbeat: 'heartbeat g member=a~1 gen=1',
    leave: 'leave g member=a~1',
  },
  consumer: {
    join: ['beat g member=a topics=t1'],
    heartbeat: 'beat g member=a epoch=EPOCH',
    leave: 'beat g member=a epoch=-1',
  },
  share: {
    join: ['share-beat g member=a topics=t1', 'states-initialized'],
    heartbeat: 'share-beat g member=a epoch=EPOCH',
    leave: 'share-beat g member=a epoch=-1',
  },
  streams: {
    join: ['streams-beat g member=a'],
    heartbeat: 'streams-beat g member=a epoch=EPOCH',
    leave: 'streams-beat g member=a epoch=-1',
  },
};
const MEMBERS = ['stays', 'leaves', 'crashes'] as const;
const OFFSETS = ['none', 'committed', 'pending'] as const;
const START =
  'start offsets.retention.minutes=2 offsets.retention.check.interval.ms=10000 group.initial.rebalance.delay.ms=0 ' +
  'group.streams.initial.rebalance.delay.ms=0 group.coordinator.append.linger.ms=0';
const STEP_MS = 10_000;
const END_MS = 240_000;

interface Idleness {
  readonly type: GroupType;
  readonly member: (typeof MEMBERS)[number];
  /** Offsets of the subscribed topic `t1` and of the other topic `t2`. Pending ones belong to an open transaction. */
  readonly offsets: (typeof OFFSETS)[number];
  /** Whether a new coordinator loads the group after 20 seconds. */
  readonly isReloaded: boolean;
}

export interface IdleGroup extends Idleness {
  readonly host: GroupHost;
  /** When the group was deleted, or null if it still exists after four minutes. */
  readonly deletedAfterMs: number | null;
}

export function runIdleGroups(): IdleGroup[] {
  return (Object.keys(PROTOCOLS) as GroupType[]).flatMap((type) =>
    MEMBERS.flatMap((member) =>
      OFFSETS.flatMap((offsets) => [false, true].map((isReloaded) => run({ type, member, offsets, isReloaded }))),
    ),
  );
}

function run(idleness: Idleness): IdleGroup {
  const { type, member, offsets, isReloaded } = idleness;
  const { join, heartbeat, leave } = PROTOCOLS[type];
  const script = new GroupScript();
  let epoch = '1';
  const send = (line: string): void => {
    const output = script.run(line.replace('EPOCH', epoch)).join('\n');
    epoch = /Heartbeat: a epoch (\d+)/.exec(output)?.[1] ?? epoch;
  };

  for (const line of [START, 'topics t1:1 t2:1', ...join]) send(line);
  const host = script.hosts[0]!;
  const committer = `member=${type === 'classic' ? 'a~1' : 'a'} gen=EPOCH`;
  if (offsets === 'committed') send(`commit g t1:0=1 t2:0=1 ${committer}`);
  if (offsets === 'pending') send(`txn-commit g t1:0=1 t2:0=1 pid=1 ${committer}`);
  if (member === 'leaves') send(leave);

  let deletedAfterMs: number | null = null;
  for (let ms = STEP_MS; ms <= END_MS; ms += STEP_MS) {
    send(`advance ${STEP_MS}`);
    if (isReloaded && ms === 2 * STEP_MS) send('restart');
    if (member === 'stays') send(heartbeat);
    send('list');
    if (host.coordinator.groups().next().done) deletedAfterMs ??= ms;
  }

  send('shutdown');
  return { ...idleness, host, deletedAfterMs };
}
