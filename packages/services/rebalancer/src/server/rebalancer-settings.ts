import { checkedText, integer, list, restricting, secret, text } from '@skarab/config/settings';
import { isHttpUrl } from '@skarab/http';

/**
 * The settings of the REST service. Properties with the prefix `client.`, such as `client.security.protocol`, are
 * passed to its Kafka clients.
 */
export const rebalancerSettings = {
  /** The addresses of the Kafka cluster. */
  bootstrapServers: text('bootstrap.servers', 'localhost:9092'),
  /**
   * The users who may start and stop executions. Other users may read, and ask for proposals. If it is empty, all users
   * may do everything.
   */
  admins: restricting(list('admin.users', [])),
  /** The time between two samples of the cluster. Each sample is also checked for anomalies. */
  samplingMs: integer('metric.sampling.interval.ms', 30_000, 10),
  /**
   * How long a request waits for its proposal. After that, the response has the status 202, and the client repeats the
   * request.
   */
  maxBlockMs: integer('webserver.request.max.block.ms', 10_000),
  /**
   * The maximum number of proposals that are queued or being computed. Dry runs and executions each have this limit.
   */
  maxActiveTasks: integer('max.active.user.tasks', 5, 1),
  /** The URL to which a JSON event is posted when an anomaly is detected, is being fixed, or has ended. */
  webhookUrl: secret(checkedText('anomaly.webhook.url', 'an http or https URL', isHttpUrl)),
};
