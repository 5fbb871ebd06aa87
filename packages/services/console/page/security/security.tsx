import { Heading, Tabs } from '../shared/layout.tsx';
import { Acls } from './acls.tsx';
import { Quotas } from './quotas.tsx';
import { Users } from './users.tsx';

export const Security = () => (
  <>
    <Heading title="Security" />
    <Tabs base={['security']} tabs={{ ACLs: <Acls />, Users: <Users />, Quotas: <Quotas /> }} />
  </>
);
