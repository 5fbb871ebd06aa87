/** Requests for an empty cluster, in this order. Later parts see the topics of earlier ones. */
import { acls } from './requests/acls.ts';
import { cluster } from './requests/cluster.ts';
import { configs } from './requests/configs.ts';
import { consumers } from './requests/consumers.ts';
import { denied } from './requests/denied.ts';
import { groups } from './requests/groups.ts';
import { metadata } from './requests/metadata.ts';
import { produce } from './requests/produce.ts';
import { records } from './requests/records.ts';
import { schemas } from './requests/schemas.ts';
import { topics } from './requests/topics.ts';
import type { Step } from './step.ts';

export const script: Readonly<Record<string, readonly Step[]>> = {
  cluster,
  topics,
  configs,
  acls,
  metadata,
  groups,
  produce,
  schemas,
  consumers,
  records,
  denied,
};
