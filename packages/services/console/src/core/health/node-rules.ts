/** The health rules for brokers, their disks, and the controller quorum. */
import type { BrokerRow, Disk, Quorum } from '../../api/cluster.ts';
import { type Reading, Unknown } from '../reading.ts';
import { brokerCause, type Finding, unknownFinding } from './findings.ts';
import { durationText } from './wording.ts';

const DISK_WARNING = 0.85;
const DISK_CRITICAL = 0.95;
const QUORUM_LAG_MS = 10_000;
const link = { to: 'brokers' } as const;

/**
 * `replicaHolders` are the brokers to which replicas are assigned. Before Kafka 4.0, a broker that is down is not
 * listed at all, and only its replicas give it away.
 */
export function brokerFindings(
  brokers: readonly Pick<BrokerRow, 'id' | 'address' | 'isFenced'>[],
  replicaHolders: ReadonlySet<number>,
): Finding[] {
  const addresses = new Map(brokers.map(({ id, address }) => [id, address]));
  const fenced = brokers.filter(({ isFenced }) => isFenced).map(({ id }) => id);
  return [...fenced, ...[...replicaHolders].filter((id) => !addresses.has(id))].map((id) => ({
    severity: 'critical',
    subject: String(id),
    text: `Broker ${id}${addresses.has(id) ? ` at ${addresses.get(id)}` : ''} is down.`,
    plural: 'brokers are down',
    nextStep: `Read its log, check its disks, and start it. If it is gone for good, move its replicas and run \`kafka-cluster.sh unregister --id ${id}\`.`,
    link,
    ids: [brokerCause(id)],
  }));
}

/** Reports a broker that Kafka lists as active. Without a quorum of controllers, a dead one is never fenced. */
export const silentBrokerFinding = ({ id, address }: Pick<BrokerRow, 'id' | 'address'>, reason: string): Finding => ({
  severity: 'critical',
  subject: String(id),
  text: `Broker ${id} at ${address} does not respond, but has not been fenced: ${reason}`,
  plural: 'brokers do not respond',
  nextStep: 'Start it if it is down. If it runs, check the network and its advertised.listeners.',
  link,
  ids: [brokerCause(id)],
});

export function quorumFindings(quorum: Reading<Quorum>): Finding[] {
  if (quorum instanceof Unknown)
    return [
      {
        severity: 'critical',
        subject: 'quorum',
        text: `No active controller responds: ${quorum.reason}`,
        plural: 'quorums do not respond',
        nextStep:
          'Check that a majority of the controllers run and reach each other. Until then, no leader is elected, and a broker that fails is not reported.',
        link,
      },
    ];

  const voters = quorum.members.filter(({ role }) => role !== 'observer');
  const behind = voters.filter(
    ({ role, lagMs = Number.POSITIVE_INFINITY }) => role === 'follower' && lagMs > QUORUM_LAG_MS,
  );
  const canLoseAnother = 2 * (voters.length - behind.length - 1) > voters.length;
  return behind.map(({ id, lagMs }) => ({
    severity: canLoseAnother ? 'warning' : 'critical',
    subject: String(id),
    text:
      `Controller ${id} ${lagMs === undefined ? 'has not caught up with the leader' : `is ${durationText(lagMs)} behind`}.` +
      (canLoseAnother ? '' : ' The quorum would not survive the loss of another one.'),
    plural: 'controllers are behind',
    nextStep: 'Check that it runs and reaches the leader. Restart no other controller until it has caught up.',
    link,
    causes: [brokerCause(id)],
  }));
}

export function diskFindings(id: number, disks: Reading<readonly Disk[]>): Finding[] {
  if (disks instanceof Unknown) return [unknownFinding(disks, 'disk usage', 'broker', String(id), link)];

  return disks.flatMap(({ path, error, totalBytes, usableBytes }): Finding[] => {
    const subject = `${path} of broker ${id}`;
    if (error !== undefined)
      return [
        {
          severity: 'critical',
          subject,
          text: `The directory ${subject} has failed.`,
          plural: 'log directories have failed',
          nextStep: "Read the broker's log. Free space on the disk or replace it, and restart the broker.",
          link,
          ids: [brokerCause(id)],
        },
      ];

    if (!totalBytes || usableBytes === undefined) {
      const finding = unknownFinding(new Unknown('the broker does not report it'), 'usage', 'disk', subject, link);
      return [{ ...finding, nextStep: 'Watch it in your monitoring. Brokers report it since Kafka 3.3.' }];
    }

    const used = 1 - usableBytes / totalBytes;
    if (used < DISK_WARNING) return [];
    return [
      {
        severity: used < DISK_CRITICAL ? 'warning' : 'critical',
        subject,
        text: `The disk with ${subject} is ${Math.floor(100 * used)}% full. It has ${Number((usableBytes / 2 ** 30).toPrecision(2))} GiB free.`,
        plural: 'disks are nearly full',
        nextStep:
          'Shorten the retention of large topics, move replicas away, or enlarge the disk. A full disk rejects writes.',
        link,
      },
    ];
  });
}

/** A full disk stops its broker, which then cannot report it. So the last known state is the best hint at the cause. */
export function downDiskFindings(id: number, lastSeen: readonly Disk[] = []): Finding[] {
  const causes = [brokerCause(id)];
  const earlier = diskFindings(id, lastSeen).filter(({ severity }) => severity !== 'unknown');
  if (earlier.length === 0) return diskFindings(id, new Unknown('it is down', '', causes));
  return earlier.map((finding) => ({
    ...finding,
    text: `Before the broker went down: ${finding.text}`,
    ids: [],
    causes,
  }));
}
