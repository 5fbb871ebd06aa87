/** Version 2: topics, partitions, brokers, and content types. */
import { type Step, typeOf } from '../step.ts';

const accepting = (accept: string): Step => ['GET /brokers', undefined, { accept }];

export const metadata: Step[] = [
  ['GET /'],
  ['POST /', {}],
  ['GET /topics'],
  ['GET /topics/'],
  ['GET /topics/a'],
  ['GET /topics/none'],
  ['GET /topics/a%20b'],
  ['GET /topics/a/partitions'],
  ['GET /topics/none/partitions'],
  ['GET /topics/a/partitions/1'],
  ['GET /topics/a/partitions/7'],
  ['GET /topics/a/partitions/-1'],
  ['GET /topics/a/partitions/x'],
  ['GET /topics/none/partitions/0'],
  ['GET /topics/a/partitions/1/offsets'],
  ['GET /topics/a/partitions/7/offsets'],
  ['GET /topics/none/partitions/0/offsets'],
  ['GET /brokers'],
  ['GET /nothing'],
  ['GET /consumers'],
  ['DELETE /topics/a'],
  ...['*/*', 'application/*', 'application/json', 'application/vnd.kafka.v2+json', 'application/vnd.kafka+json'].map(
    accepting,
  ),
  ...['application/vnd.kafka.v1+json', 'application/octet-stream', 'text/html', typeOf('json')].map(accepting),
  accepting('application/vnd.kafka.v2+json, application/vnd.kafka+json, application/json'),
  accepting('application/json, text/plain, */*'),
  accepting('application/vnd.kafka.v2+json; q=0.5, application/json'),
  ['GET /topics/none', undefined, { accept: 'application/json, */*' }],
  ['GET /topics/none', undefined, { accept: 'application/vnd.kafka.v2+json' }],
];
