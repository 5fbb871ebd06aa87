/** Reads the dead letter queue (DLQ) of a share group, and what decides whether it works. */
import type { GroupListing } from '@skarab/client';
import type { GroupDetails } from '../api/groups.ts';
import { ifKnown, Unknown } from '../core/reading.ts';
import { QUEUE_CONFIGS, queueWarning } from '../core/share-queue.ts';
import type { ClusterView } from './cluster-view.ts';
import { read, readEach } from './console-error.ts';
import { kindOf } from './groups.ts';

/** The settings of the cluster are read from the broker `brokerId`. */
export async function readShareQueue(
  { admin }: ClusterView,
  group: GroupListing,
  brokerId: number | undefined,
): Promise<Pick<GroupDetails, 'deadLetterTopic' | 'deadLetterWarning'>> {
  if (kindOf(group) !== 'share') return {};
  const configsOf = async (type: 'GROUP' | 'TOPIC' | 'BROKER', name: string, configs: string[]) =>
    ifKnown((await readEach(admin.describeConfigs([{ type, name, configs }]), (one) => one.name))(name))?.configs;

  const ofGroup = await configsOf('GROUP', group.groupId, [QUEUE_CONFIGS.name]);
  if (ofGroup === undefined) return { deadLetterTopic: null };
  const topic = ofGroup[0]?.value;
  if (!topic) return {};

  const { prefix, autoCreate, enable, minInSync } = QUEUE_CONFIGS;
  const [ofBroker = [], ofTopic = [], descriptions, features] = await Promise.all([
    brokerId === undefined ? undefined : configsOf('BROKER', String(brokerId), [prefix, autoCreate]),
    configsOf('TOPIC', topic, [enable, minInSync]),
    readEach(admin.describeTopics([topic]), ({ name }) => name),
    read(admin.describeFeatures()),
  ]);
  const description = descriptions(topic);
  const deadLetterWarning = queueWarning({
    topic,
    configs: new Map([...ofBroker, ...ofTopic].map(({ name, value }) => [name, value])),
    shareVersion: ifKnown(features)?.features.find(({ name }) => name === 'share.version')?.level,
    partitions: description instanceof Unknown ? description : description.partitions,
  });
  return { deadLetterTopic: topic, deadLetterWarning };
}
