/** Both versions, for a caller whom ACLs deny a topic and a group. */
import { newTopic, read, type Step, typeOf } from '../step.ts';

const INSTANCE = '/consumers/secret/instances/one';
const deny = (type: string): Step => [
  'POST ~/acls',
  {
    resource_type: type,
    resource_name: 'secret',
    pattern_type: 'PREFIXED',
    principal: 'User:ANONYMOUS',
    host: '*',
    operation: 'ALL',
    permission: 'DENY',
  },
];

export const denied: Step[] = [
  newTopic('secret'),
  deny('TOPIC'),
  deny('GROUP'),
  ['GET /topics/secret'],
  ['GET /topics/secret/partitions/0/offsets'],
  ['POST /topics/secret', { records: [{ value: 1 }] }, { type: typeOf('json') }],
  ['POST /topics/secret/partitions/0', { records: [{ value: 1 }] }, { type: typeOf('json') }],
  ...read('secret', 'binary', 1),
  ['POST /consumers/secret', { name: 'one', 'auto.commit.enable': 'false' }],
  [`POST ${INSTANCE}/offsets`, { offsets: [{ topic: 'a', partition: 0, offset: 0 }] }],
  [`POST ${INSTANCE}/subscription`, { topics: ['a'] }],
  [`GET ${INSTANCE}/records`, undefined, { accept: typeOf('binary'), records: 1 }],
  [`DELETE ${INSTANCE}`],
  newTopic('secret-too'),
  ['GET ~/topics/secret'],
  ['GET ~/topics/secret/configs'],
  ['DELETE ~/topics/secret'],
  ['POST ~/topics/secret/records', {}],
  ['GET ~/consumer-groups/secret'],
];
