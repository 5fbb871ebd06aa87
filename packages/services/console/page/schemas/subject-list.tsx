import type { SubjectRow } from '../../src/api/services.ts';
import { Badge, Heading } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';

export const SubjectList = () => (
  <>
    <Heading title="Schemas" />
    <RemoteList<SubjectRow>
      path="subjects"
      noun="subjects"
      advice="A subject appears when a producer registers its first schema."
      keyOf={({ subject }) => subject}
      columns={[
        { title: 'Subject', cell: ({ subject }) => <a href={linkTo(['schemas', subject])}>{subject}</a> },
        { title: 'Type', cell: ({ schemaType }) => <Badge>{schemaType}</Badge> },
        { title: 'Latest version', kind: 'number', cell: ({ latestVersion }) => latestVersion },
      ]}
    />
  </>
);
