/** Version 3: consumer groups, their members and their lag. */
import { newTopic, type Step, typeOf } from '../step.ts';

const INSTANCE = '/consumers/g/instances/one';
const GROUP = '~/consumer-groups/g';
const MEMBER = `${GROUP}/consumers/MEMBER`;
const get = (path: string): Step => [`GET ${path}`];
const PATHS = ['', '/consumers', '/lags', '/lags/lag/partitions/0', '/lag-summary'];

export const groups: Step[] = [
  ['GET ~/consumer-groups'],
  ...PATHS.map((path) => get(`~/consumer-groups/none${path}`)),
  newTopic('lag', 2),
  ['POST /topics/lag/partitions/0', { records: [{ value: 1 }, { value: 2 }, { value: 3 }] }, { type: typeOf('json') }],
  [
    'POST /consumers/g',
    { name: 'one', format: 'json', 'auto.offset.reset': 'earliest', 'auto.commit.enable': 'false' },
  ],
  [`POST ${INSTANCE}/subscription`, { topics: ['lag'] }],
  [`GET ${INSTANCE}/records`, undefined, { accept: typeOf('json'), records: 3 }],
  [`GET ${GROUP}/consumers`],
  [`GET ${GROUP}/lags`],
  [`GET ${GROUP}/lag-summary`],
  [`POST ${INSTANCE}/offsets`, { offsets: [{ topic: 'lag', partition: 0, offset: 0 }] }],
  ['GET ~/consumer-groups'],
  ...PATHS.map((path) => get(`${GROUP}${path}`)),
  [`GET ${GROUP}/lags/lag/partitions/1`],
  [`GET ${GROUP}/lags/none/partitions/0`],
  [`GET ${MEMBER}`],
  [`GET ${MEMBER}/assignments`],
  [`GET ${MEMBER}/assignments/lag/partitions/1`],
  [`GET ${MEMBER}/assignments/lag/partitions/7`],
  [`GET ${GROUP}/consumers/none`],
  [`GET ${GROUP}/consumers/none/assignments`],
  [`DELETE ${INSTANCE}`],
  ...PATHS.map((path) => get(`${GROUP}${path}`)),
  ['POST /consumers/simple', { name: 'one' }],
  ['POST /consumers/simple/instances/one/offsets', { offsets: [{ topic: 'lag', partition: 0, offset: 1 }] }],
  ['DELETE /consumers/simple/instances/one'],
  ['GET ~/consumer-groups/simple'],
  ['GET ~/consumer-groups'],
  ['GET ~/topics/lag/partitions/0/offset'],
];
