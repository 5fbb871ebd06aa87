import type { BrokerRow, Brokers, Disk, Quorum, TieredTopic } from '../../src/api/cluster.ts';
import type { Config } from '../../src/api/common.ts';
import type { TIERED_ORDERS } from '../../src/core/list-orders.ts';
import { urlOf } from '../shared/api.ts';
import { Configs } from '../shared/configs.tsx';
import { count, duration, estimate, size, words } from '../shared/format.ts';
import { Badge, Bar, Facts, Heading } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo } from '../shared/route.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';

const NEARLY_FULL = 0.85;

const sumOf = ({ disks }: BrokerRow, metric: 'size' | 'replicaCount') =>
  disks?.some((disk) => disk[metric] === undefined) ? undefined : disks?.reduce((sum, disk) => sum + disk[metric]!, 0);

function faultOf({ isFenced, isSilent, disks }: BrokerRow): string | undefined {
  if (isFenced || isSilent) return isFenced ? 'Fenced' : 'No response';
  return disks?.some(({ error }) => error !== undefined) ? 'A disk has failed' : undefined;
}

function Usage({ disk: { error, totalBytes, usableBytes } }: { readonly disk: Disk }) {
  if (error !== undefined) return <Badge tone="critical">{error}</Badge>;
  if (!totalBytes || usableBytes === undefined) return <>–</>;
  const used = 1 - usableBytes / totalBytes;
  return (
    <>
      {Math.round(100 * used)} % of {size(totalBytes)}
      <Bar part={used} whole={1} tone={used >= NEARLY_FULL ? 'warning' : 'neutral'} />
    </>
  );
}

const BrokerTable = ({ brokers }: { readonly brokers: readonly BrokerRow[] }) => (
  <Table
    noun="brokers"
    rows={brokers}
    keyOf={({ id }) => id}
    columns={[
      {
        title: 'Broker',
        sort: (row) => row.id,
        cell: ({ id }) => <a href={linkTo(['brokers', String(id)])}>Broker {id}</a>,
      },
      {
        title: 'State',
        sort: (broker) => Number(faultOf(broker) === undefined),
        cell: (broker) => <Badge tone={faultOf(broker) ? 'critical' : 'good'}>{faultOf(broker) ?? 'Active'}</Badge>,
      },
      { title: 'Address', sort: (row) => row.address, kind: 'code', cell: ({ address }) => address },
      { title: 'Rack', sort: (row) => row.rack, cell: ({ rack }) => rack ?? '–' },
      {
        title: 'Replicas',
        sort: (broker) => sumOf(broker, 'replicaCount'),
        kind: 'number',
        cell: (broker) => count(sumOf(broker, 'replicaCount')),
      },
      {
        title: 'Size',
        sort: (broker) => sumOf(broker, 'size'),
        kind: 'number',
        cell: (broker) => size(sumOf(broker, 'size')),
      },
    ]}
  />
);

function Disks({ brokers }: { readonly brokers: readonly BrokerRow[] }) {
  const rows = brokers.flatMap(({ id, disks = [] }) => disks.map((disk) => ({ id, ...disk })));
  if (rows.length === 0)
    return <Empty title="The disks are not known.">They need the DESCRIBE permission on the cluster.</Empty>;

  return (
    <Table
      noun="disks"
      rows={rows}
      keyOf={({ id, path }) => `${id} ${path}`}
      columns={[
        { title: 'Broker', sort: (row) => row.id, cell: ({ id }) => `Broker ${id}` },
        { title: 'Directory', sort: (row) => row.path, kind: 'code', cell: ({ path }) => path },
        {
          title: 'Replicas',
          sort: (row) => row.replicaCount,
          kind: 'number',
          cell: ({ replicaCount }) => count(replicaCount),
        },
        { title: 'Size', sort: (row) => row.size, kind: 'number', cell: (disk) => size(disk.size) },
        { title: 'Free', sort: (row) => row.usableBytes, kind: 'number', cell: ({ usableBytes }) => size(usableBytes) },
        {
          title: 'Used',
          sort: ({ usableBytes, totalBytes }) => 1 - Number(usableBytes) / Number(totalBytes),
          kind: 'number',
          cell: (disk) => <Usage disk={disk} />,
        },
      ]}
    />
  );
}

function QuorumTable({ quorum }: { readonly quorum: Quorum | undefined }) {
  if (quorum === undefined)
    return (
      <Empty title="The quorum is not known.">It needs a leader, and the DESCRIBE permission on the cluster.</Empty>
    );

  return (
    <Table
      noun="quorum members"
      rows={quorum.members}
      keyOf={({ id, role }) => `${id} ${role}`}
      columns={[
        { title: 'Node', sort: (row) => row.id, cell: ({ id }) => `Node ${id}` },
        {
          title: 'Role',
          sort: (row) => row.role,
          cell: ({ role }) => <Badge>{words(role)}</Badge>,
        },
        { title: 'Lag', sort: (row) => row.lag, kind: 'number', cell: ({ lag }) => count(lag) },
        {
          title: 'Last up to date',
          sort: ({ lagMs }) => lagMs ?? Number.POSITIVE_INFINITY,
          kind: 'number',
          cell: ({ lag, lagMs }) =>
            lagMs === undefined ? 'Never' : lag === 0 && lagMs < 2000 ? 'Now' : `${duration(lagMs)} ago`,
        },
      ]}
    />
  );
}

const TieredTopics = () => (
  <RemoteList<TieredTopic, keyof typeof TIERED_ORDERS>
    path="tiered-storage"
    noun="tiered topics"
    advice={
      <>
        A topic with <code>remote.storage.enable=true</code> keeps its old records in remote storage.
      </>
    }
    keyOf={({ name }) => name}
    columns={[
      { title: 'Topic', sort: 'name', cell: ({ name }) => <a href={linkTo(['topics', name, 'partitions'])}>{name}</a> },
      {
        title: 'Records only in the object store',
        sort: 'remote',
        kind: 'number',
        cell: ({ remoteOffsets, localOffsets }) => (
          <>
            {estimate(remoteOffsets)}
            <Bar part={remoteOffsets ?? 0} whole={(remoteOffsets ?? 0) + (localOffsets ?? 0)} />
          </>
        ),
      },
      { title: 'Local records', sort: 'local', kind: 'number', cell: ({ localOffsets }) => estimate(localOffsets) },
      { title: 'Local size', sort: 'size', kind: 'number', cell: ({ localSize }) => size(localSize) },
    ]}
  />
);

export function BrokerList() {
  const loaded = useLoaded<Brokers>(urlOf(['brokers']));

  return (
    <>
      <Heading title="Brokers" />
      <WhenLoaded loaded={loaded}>
        {({ clusterId, brokers, quorum }) => (
          <>
            <Facts
              facts={{
                Brokers: count(brokers.length),
                'Active controller': quorum && `Node ${quorum.leaderId}`,
                Epoch: quorum?.leaderEpoch,
                'Metadata offset': quorum?.highWatermark,
                'Cluster ID': <code>{clusterId}</code>,
              }}
            />
            <BrokerTable brokers={brokers} />
            <h2>Disks</h2>
            <Disks brokers={brokers} />
            <h2>Quorum</h2>
            <QuorumTable quorum={quorum} />
            <h2>Tiered storage</h2>
            <TieredTopics />
          </>
        )}
      </WhenLoaded>
    </>
  );
}

export function Broker({ name }: { readonly name: string }) {
  const loaded = useLoaded<{ configs: Config[] }>(urlOf(['brokers', name, 'configs']), 30_000);
  return (
    <>
      <Heading parent="Brokers" title={`Broker ${name}`} />
      <WhenLoaded loaded={loaded}>{({ configs }) => <Configs configs={configs} />}</WhenLoaded>
    </>
  );
}
