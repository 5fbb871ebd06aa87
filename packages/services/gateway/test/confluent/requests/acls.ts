/** Version 3: ACLs. */
import type { Step } from '../step.ts';

const acl = {
  resource_type: 'TOPIC',
  resource_name: 'topic-',
  pattern_type: 'PREFIXED',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permission: 'ALLOW',
};
const create = (changes: object): Step => ['POST ~/acls', { ...acl, ...changes }];
const group = {
  ...acl,
  resource_type: 'GROUP',
  resource_name: 'a b/*',
  pattern_type: 'LITERAL',
  principal: 'User:bob',
};

export const acls: Step[] = [
  ['GET ~/acls'],
  create({}),
  create({}),
  create({ operation: 'FLY' }),
  create({ operation: 'read' }),
  create({ operation: 'ANY' }),
  create({ operation: 'UNKNOWN' }),
  create({ pattern_type: 'MATCH' }),
  create({ resource_type: 'ANY' }),
  create({ resource_type: 'CLUSTER', pattern_type: 'LITERAL' }),
  create({ principal: 'alice' }),
  create({ resource_name: '' }),
  create({ host: undefined }),
  create({ other: 1 }),
  ['POST ~/acls', ''],
  ['POST ~/acls:batch', { data: [group, { ...acl, resource_name: 'x', principal: 'User:carol', permission: 'DENY' }] }],
  ['POST ~/acls:batch', { data: [] }],
  ['POST ~/acls:batch', { data: [{ ...acl, operation: 'ANY' }] }],
  ['POST ~/acls:batch', {}],
  ['GET ~/acls'],
  ['GET ~/acls?principal=User:alice'],
  ['GET ~/acls?resource_type=group&operation=read'],
  ['GET ~/acls?resource_type=TOPIC&resource_name=topic-1&pattern_type=MATCH'],
  ['GET ~/acls?permission=DENY&host=*'],
  ['GET ~/acls?resource_type=FLY'],
  ['DELETE ~/acls'],
  ['DELETE ~/acls?principal='],
  ['DELETE ~/acls?principal=User:nobody'],
  ['DELETE ~/acls?resource_type=ANY&principal=User:nobody'],
  ['DELETE ~/acls?resource_type=ANY&pattern_type=ANY&principal=User:nobody'],
  ['DELETE ~/acls?resource_type=ANY&pattern_type=ANY&operation=ANY&principal=User:nobody'],
  ['DELETE ~/acls?resource_type=TOPIC&pattern_type=ANY&operation=ANY&permission=ANY&principal=User:alice'],
  ['DELETE ~/acls?resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY'],
  ['GET ~/acls'],
];
