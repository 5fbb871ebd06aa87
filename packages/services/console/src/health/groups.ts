/** Checks the progress of all groups. */
import { mapSliced } from '@skarab/base';
import type { CheckResult } from '../api/health.ts';
import { brokerCause, buildCheckResult, type Finding, unknownFinding } from '../core/health/findings.ts';
import { groupFindings } from '../core/health/group-rules.ts';
import { isOffline, missingBrokers } from '../core/health/partition-rules.ts';
import { counted } from '../core/health/wording.ts';
import { ifKnown, Unknown } from '../core/reading.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { isConsuming } from '../host/groups.ts';
import { allTopics, survey } from '../host/survey.ts';
import { hiddenTopics } from './visibility.ts';

const OFFSETS_TOPIC = '__consumer_offsets';
const HIDDEN = new Unknown('it has no offsets in the topics that you may see', 'TOPIC_AUTHORIZATION_FAILED');

export async function checkGroups(view: ClusterView): Promise<CheckResult> {
  const { groups } = await survey(view);
  const judged = groups.toSorted((a, b) => (b.judgement.late?.ageMs ?? 0) - (a.judgement.late?.ageMs ?? 0));
  const findings = await mapSliced(view.clock, judged, ({ group, judgement }) => groupFindings(group, judgement));

  const blank = judged
    .filter(({ judgement }) => judgement.status.progress === undefined)
    .map(({ group }) => group.groupId);
  const gaps = await Promise.all([unlistedGroups(view), hiddenGroups(view, new Set(blank))]);
  return buildCheckResult(counted(groups.length, 'group'), [...findings, ...gaps].flat());
}

/** Kafka leaves out of its list, without an error, the groups that have no coordinator. */
async function unlistedGroups(view: ClusterView): Promise<Finding[]> {
  const { find } = await allTopics(view);
  const offline = ifKnown(find(OFFSETS_TOPIC))?.partitions.filter(isOffline) ?? [];
  if (offline.length === 0) return [];
  return [
    {
      severity: 'unknown',
      subject: OFFSETS_TOPIC,
      text: `Groups may be missing, because ${OFFSETS_TOPIC} has ${counted(offline.length, 'partition')} without a leader.`,
      plural: 'lists of groups are incomplete',
      nextStep: 'These groups can neither commit nor rebalance until their coordinator is back.',
      causes: missingBrokers(offline).map(brokerCause),
    },
  ];
}

/** Kafka also leaves out what the user may not describe: groups, and a group's offsets in topics. */
async function hiddenGroups(view: ClusterView, withoutOffsets: ReadonlySet<string>): Promise<Finding[]> {
  if (!(await view.hasPermission('DESCRIBE')))
    return [
      {
        severity: 'unknown',
        subject: 'groups',
        text: 'Groups may be missing, because you see only those that your ACLs name.',
        plural: 'lists of groups are incomplete',
        nextStep: 'To list all groups, ask the administrators for the DESCRIBE permission on the cluster.',
      },
    ];

  const suspects = (await view.groupList()).filter((one) => withoutOffsets.has(one.groupId) && isConsuming(one));
  const hidden = suspects.length === 0 ? 0 : await hiddenTopics(view);
  if (hidden === 0) return [];
  const why = hidden instanceof Unknown ? hidden : HIDDEN;
  return suspects.map(({ groupId: name }) => unknownFinding(why, 'lag', 'group', name, { to: 'group', name }));
}
