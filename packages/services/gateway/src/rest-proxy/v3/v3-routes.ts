import type { Route } from '@skarab/http';
import type { GatewayContext } from '../../context/gateway-context.ts';
import type { RecordFormats } from '../record-format.ts';
import { addAclRoutes } from './acl-routes.ts';
import { addBatchRoutes } from './batch-routes.ts';
import { addClusterRoutes } from './cluster-routes.ts';
import { addConfigRoutes } from './config-routes.ts';
import { addConsumerGroupRoutes } from './consumer-group-routes.ts';
import { addPartitionRoutes } from './partition-routes.ts';
import { addRecordRoutes } from './record-routes.ts';
import { addTopicRoutes } from './topic-routes.ts';
import { V3Routes } from './v3-route.ts';

/** Returns all v3 routes. The order matters: the first one that matches a path responds. */
export function v3Routes(context: GatewayContext, formats: RecordFormats): Route[] {
  const routes = new V3Routes(context);
  addClusterRoutes(routes);
  addConfigRoutes(routes);
  addPartitionRoutes(routes);
  addTopicRoutes(routes);
  addAclRoutes(routes);
  addConsumerGroupRoutes(routes);
  addRecordRoutes(routes, formats, context.clock);
  addBatchRoutes(routes, formats);
  return routes.routes;
}
