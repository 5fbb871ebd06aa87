/** Version 3: the cluster, its brokers, and content types. */
import type { Step } from '../step.ts';

export const cluster: Step[] = [
  ['GET /v3/clusters'],
  ['GET /v3/clusters/'],
  ['GET ~'],
  ['GET /v3/clusters/other'],
  ['GET /v3/clusters/other/topics'],
  ['GET /v3/clusters/other/brokers'],
  ['GET /v3'],
  ['GET ~/nothing'],
  ['DELETE ~'],
  ['GET ~/brokers'],
  ['GET ~/brokers/1'],
  ['GET ~/brokers/7'],
  ['GET ~/brokers/x'],
  ['GET ~/brokers/1/partition-replicas'],
  ['GET ~/brokers/7/partition-replicas'],
  ['GET ~/brokers/1', undefined, { accept: 'application/json' }],
  ['GET ~/brokers/1', undefined, { accept: 'text/html, */*;q=0.1' }],
  ['GET ~/brokers/1', undefined, { accept: 'text/html' }],
  ['GET ~/brokers/1', undefined, { accept: 'application/vnd.kafka.v2+json' }],
  ['HEAD ~/brokers/1'],
];
