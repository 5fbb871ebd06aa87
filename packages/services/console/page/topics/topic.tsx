import { Fragment } from 'preact';
import type { TopicDetails } from '../../src/api/topics.ts';
import { GroupTable } from '../groups/group-list.tsx';
import { Produce } from '../records/produce.tsx';
import { Records } from '../records/records.tsx';
import { ActionButton } from '../shared/action-button.tsx';
import { changeUrlOf, request, urlOf } from '../shared/api.ts';
import { Chart } from '../shared/chart.tsx';
import { Field, type Values } from '../shared/fields.tsx';
import { count, counted, duration, estimate, size } from '../shared/format.ts';
import { Facts, Heading, Tabs } from '../shared/layout.tsx';
import { useLinkFacts } from '../shared/links.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo, navigate } from '../shared/route.ts';
import { WhenLoaded } from '../shared/states.tsx';
import { DeleteRecords } from './delete-records.tsx';
import { Partitions } from './partitions.tsx';
import { Rate } from './throughput.tsx';
import { TopicConfigs } from './topic-configs.tsx';
import { TopicHealth } from './topic-list.tsx';

function retentionOf({ configs, cleanupPolicy }: TopicDetails): string | undefined {
  if (configs === undefined || !cleanupPolicy?.includes('delete')) return undefined;
  const limitOf = (wanted: string): number => Number(configs.find(({ name }) => name === wanted)?.value ?? -1);
  const ms = limitOf('retention.ms');
  const bytes = limitOf('retention.bytes');
  const limits = [ms >= 0 && duration(ms), bytes >= 0 && `${size(bytes)} per partition`];
  return limits.filter(Boolean).join(' or ') || 'Forever';
}

const LEDGER_WARNING = ' The console then forgets which dead letters it has sent back, and would send them again.';

function warningFor(owner: TopicDetails['owner']): string {
  if (owner === 'Console') return LEDGER_WARNING;
  return owner === undefined ? '' : ` By its name, ${owner} keeps its state in this topic, and would lose it.`;
}

function DeleteTopic({
  topic: { name, topicId, isInternal, operations, partitionCount, owner },
}: {
  readonly topic: TopicDetails;
}) {
  const run = async ({ repeated }: Values): Promise<string> => {
    if (repeated !== name) throw new Error(`Type ${name} to delete this topic.`);
    await request('DELETE', changeUrlOf({ name, topicId }));
    navigate(linkTo(['topics']));
    return `The topic ${name} was deleted.`;
  };

  return (
    <ActionButton
      label="Delete"
      confirm="Delete topic"
      title={`Delete ${name}?`}
      look="danger"
      isAllowed={!isInternal && operations.includes('DELETE')}
      effect={`This deletes all records in its ${counted(partitionCount, 'partition')}. It cannot be undone.${warningFor(owner)}`}
      run={run}
    >
      <Field label="Type the topic’s name" name="repeated" isRequired />
    </ActionButton>
  );
}

export function Topic({ name }: { readonly name: string }) {
  const loaded = useLoaded<TopicDetails>(urlOf(['topics', name]));
  const links = useLinkFacts('topic', name);

  // If the topic is created again, the keys close the dialogs and drop the records of the former one.
  return (
    <>
      <Heading parent="Topics" title={name}>
        {loaded.data && (
          <Fragment key={loaded.data.topicId}>
            <DeleteTopic topic={loaded.data} />
            <DeleteRecords topic={loaded.data} />
            <Produce topic={loaded.data} />
          </Fragment>
        )}
      </Heading>
      <WhenLoaded loaded={loaded}>
        {(topic) => (
          <>
            <Facts
              facts={{
                State: <TopicHealth topic={topic} />,
                'Records/s': <Rate topic={topic} />,
                Records: estimate(topic.estimatedRecords),
                Size: size(topic.size),
                Partitions: count(topic.partitionCount),
                Replicas: topic.replicationFactor,
                Cleanup: topic.cleanupPolicy,
                Retention: retentionOf(topic),
                'Masked fields': topic.maskedFields.join(', ') || undefined,
                ...links,
              }}
            />
            <Tabs
              key={topic.topicId}
              base={['topics', name]}
              tabs={{
                Records: <Records topic={topic} />,
                Partitions: (
                  <>
                    <Chart
                      title="Throughput"
                      unit="records a second in the last minute"
                      series={topic.rateHistory}
                      now={topic.recordsPerSecond}
                    />
                    <Partitions topic={topic} />
                  </>
                ),
                Groups: <GroupTable topic={name} />,
                Configuration: <TopicConfigs topic={topic} />,
              }}
            />
          </>
        )}
      </WhenLoaded>
    </>
  );
}
