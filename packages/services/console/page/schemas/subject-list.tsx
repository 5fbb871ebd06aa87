import type { SubjectRow } from '../../src/api/services.ts';
import type { SUBJECT_ORDERS } from '../../src/core/list-orders.ts';
import { Badge, Heading } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { Register } from './register.tsx';

export const SubjectList = () => (
  <>
    <Heading title="Schemas">
      <Register />
    </Heading>
    <RemoteList<SubjectRow, keyof typeof SUBJECT_ORDERS>
      path="subjects"
      noun="subjects"
      advice="A subject appears when a producer registers its first schema."
      keyOf={({ subject }) => subject}
      columns={[
        { title: 'Subject', sort: 'name', cell: ({ subject }) => <a href={linkTo(['schemas', subject])}>{subject}</a> },
        { title: 'Type', sort: 'type', cell: ({ schemaType }) => <Badge>{schemaType}</Badge> },
        { title: 'Latest version', sort: 'version', kind: 'number', cell: ({ latestVersion }) => latestVersion },
      ]}
    />
  </>
);
