import type { GroupTopology, TopologyPart } from '../../src/api/groups.ts';
import { urlOf } from '../shared/api.ts';
import { words } from '../shared/format.ts';
import { Facts } from '../shared/layout.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo } from '../shared/route.ts';
import { WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';

const lines = (names: readonly string[]) =>
  names.length === 0 ? '–' : names.map((name) => <div key={name}>{name}</div>);

const topicLinks = (topics: readonly string[]) =>
  topics.length === 0
    ? '–'
    : topics.map((topic) => (
        <div key={topic}>
          <a href={linkTo(['topics', topic])}>{topic}</a>
        </div>
      ));

const Part = ({ part: { title, inputs, internalTopics, nodes } }: { readonly part: TopologyPart }) => (
  <>
    <h2>{title}</h2>
    <Facts facts={{ Reads: topicLinks(inputs), 'Writes internally': topicLinks(internalTopics) }} />
    {nodes.length > 0 && (
      <Table
        noun={`nodes of ${title}`}
        rows={nodes}
        keyOf={({ name }) => name}
        columns={[
          { title: 'Node', sort: (row) => row.name, cell: ({ name }) => name },
          { title: 'Type', sort: (row) => row.type, cell: ({ type }) => words(type) },
          { title: 'Topics', sort: (row) => row.topics[0], cell: ({ topics }) => topicLinks(topics) },
          { title: 'Stores', sort: (row) => row.stores[0], cell: ({ stores }) => lines(stores) },
          { title: 'Forwards to', sort: (row) => row.successors[0], cell: ({ successors }) => lines(successors) },
        ]}
      />
    )}
  </>
);

export function Topology({ name }: { readonly name: string }) {
  const loaded = useLoaded<GroupTopology>(urlOf(['groups', name, 'topology']), 30_000);

  return (
    <WhenLoaded loaded={loaded}>
      {({ parts, missingReason }) => (
        <>
          {missingReason && <p class="quiet">{missingReason}</p>}
          {parts.map((part) => (
            <Part key={part.title} part={part} />
          ))}
        </>
      )}
    </WhenLoaded>
  );
}
