import type { PartitionRow, TopicDetails } from '../../src/api/topics.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { changeUrlOf, request } from '../shared/api.ts';
import { changedSettings } from '../shared/difference.tsx';
import { Field, type Values } from '../shared/fields.tsx';
import { plain, size } from '../shared/format.ts';
import { Badge, Bar } from '../shared/layout.tsx';
import { LocalList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';

const replicasOf = ({ replicas, inSyncReplicas, addingReplicas }: PartitionRow) =>
  replicas.map((id) =>
    inSyncReplicas.includes(id) ? (
      <Badge key={id}>{id}</Badge>
    ) : addingReplicas.includes(id) ? (
      <Badge key={id}>Broker {id} is being added</Badge>
    ) : (
      <Badge key={id} tone="warning">
        Broker {id} is out of sync
      </Badge>
    ),
  );

export function Partitions({ topic: { name, topicId, partitions, operations } }: { readonly topic: TopicDetails }) {
  const largest = partitions.reduce((max, row) => Math.max(max, row.size ?? 0), 0);
  const add = async ({ total }: Values): Promise<string> => {
    await request('PATCH', changeUrlOf({ name, topicId }), { partitions: Number(total) });
    return `The topic ${name} now has ${total} partitions.`;
  };

  return (
    <LocalList
      noun="partitions"
      advice="The topic may be being created."
      rows={partitions}
      keyOf={({ partition }) => partition}
      columns={[
        {
          title: 'Partition',
          sort: (row) => row.partition,
          cell: ({ partition }) => <a href={linkTo(['topics', name], { partition })}>Partition {partition}</a>,
        },
        {
          title: 'Leader',
          sort: ({ leader }) => leader ?? -1,
          cell: ({ leader }) => (leader === null ? <Badge tone="critical">Offline</Badge> : `Broker ${leader}`),
        },
        {
          title: 'Replicas',
          sort: ({ replicas, inSyncReplicas }) => `${inSyncReplicas.length} ${replicas}`,
          cell: replicasOf,
        },
        {
          title: 'Start offset',
          sort: (row) => row.startOffset,
          kind: 'number',
          cell: ({ startOffset }) => plain(startOffset),
        },
        partitions.some(({ localStartOffset }) => localStartOffset !== undefined) && {
          title: 'Local from',
          sort: (row) => row.localStartOffset,
          kind: 'number',
          cell: ({ localStartOffset }) => plain(localStartOffset),
        },
        {
          title: 'End offset',
          sort: (row) => row.endOffset,
          kind: 'number',
          cell: ({ endOffset }) => plain(endOffset),
        },
        {
          title: 'Size',
          sort: (row) => row.size,
          kind: 'number',
          cell: (row) => (
            <>
              {size(row.size)}
              <Bar part={row.size ?? 0} whole={largest} />
            </>
          ),
        },
      ]}
    >
      <ActionButton
        label="Add partitions"
        title={`Add partitions to ${name}`}
        isAllowed={operations.includes('ALTER')}
        run={add}
        diff={({ total }) =>
          changedSettings({ partitions: partitions.length }, { partitions: Number(total || partitions.length) })
        }
        effect="New records of a key may then go to another partition than its old ones, so their order is lost. Partitions cannot be removed."
      >
        <Field
          label="Total partitions"
          name="total"
          type="number"
          min={partitions.length + 1}
          hint={`It has ${partitions.length} now.`}
          isRequired
        />
      </ActionButton>
    </LocalList>
  );
}
