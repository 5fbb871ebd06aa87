import type { NewTopic, TopicRow } from '../../src/api/topics.ts';
import type { TOPIC_ORDERS } from '../../src/core/list-orders.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Field, numberOf, parseSettings, type Values } from '../shared/fields.tsx';
import { count, estimate, size } from '../shared/format.ts';
import { Badge, Heading } from '../shared/layout.tsx';
import { RemoteList, Switch } from '../shared/list.tsx';
import { currentRoute, linkTo } from '../shared/route.ts';
import { Rate } from './throughput.tsx';

export function TopicHealth({ topic }: { readonly topic: TopicRow }) {
  const { offlineCount, underMinIsrCount, underReplicatedCount } = topic;
  if (offlineCount > 0) return <Badge tone="critical">{count(offlineCount)} offline</Badge>;
  if (underMinIsrCount) return <Badge tone="critical">{count(underMinIsrCount)} under min ISR</Badge>;
  if (underReplicatedCount > 0) return <Badge tone="warning">{count(underReplicatedCount)} under-replicated</Badge>;
  return <Badge tone="good">In sync</Badge>;
}

async function create({ name, partitions, replicas, configs }: Values): Promise<string> {
  const topic: NewTopic = {
    name: name!,
    partitions: numberOf(partitions),
    replicationFactor: numberOf(replicas),
    configs: parseSettings(configs),
  };
  await request('POST', urlOf(['topics']), topic);
  return `The topic ${name} was created.`;
}

export const TopicList = () => (
  <>
    <Heading title="Topics">
      <ActionButton
        label="Create topic"
        title="Create a topic"
        look="primary"
        effect="You can add partitions later, but never remove them."
        run={create}
      >
        <Field label="Name" name="name" isRequired />
        <div class="columns">
          <Field label="Partitions" name="partitions" type="number" min={1} placeholder="The cluster’s default" />
          <Field label="Replication factor" name="replicas" type="number" min={1} placeholder="The cluster’s default" />
        </div>
        <Field
          label="Configurations"
          name="configs"
          type="lines"
          placeholder="cleanup.policy=compact"
          hint="One name=value on each line."
        />
      </ActionButton>
    </Heading>
    <RemoteList<TopicRow, keyof typeof TOPIC_ORDERS>
      path="topics"
      query={{ internal: currentRoute().query['internal'] }}
      noun="topics"
      advice={
        <>
          Create one, or send a record with <code>skarab produce</code>. Topics that your ACLs hide are not listed.
        </>
      }
      keyOf={({ name }) => name}
      columns={[
        {
          title: 'Name',
          sort: 'name',
          cell: ({ name, owner }) => (
            <>
              <a href={linkTo(['topics', name])}>{name}</a> {owner && <Badge>{owner}</Badge>}
            </>
          ),
        },
        { title: 'State', sort: 'state', cell: (topic) => <TopicHealth topic={topic} /> },
        { title: 'Cleanup', sort: 'cleanup', cell: ({ cleanupPolicy }) => cleanupPolicy ?? '–' },
        {
          title: 'Partitions',
          sort: 'partitions',
          kind: 'number',
          cell: ({ partitionCount }) => count(partitionCount),
        },
        { title: 'Replicas', sort: 'replicas', kind: 'number', cell: ({ replicationFactor }) => replicationFactor },
        { title: 'Records/s', sort: 'rate', kind: 'number', cell: (topic) => <Rate topic={topic} /> },
        {
          title: 'Records',
          sort: 'records',
          kind: 'number',
          cell: ({ estimatedRecords }) => estimate(estimatedRecords),
        },
        { title: 'Size', sort: 'size', kind: 'number', cell: (topic) => size(topic.size) },
      ]}
    >
      <Switch name="internal" label="Show internal topics" />
    </RemoteList>
  </>
);
