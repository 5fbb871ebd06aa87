import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** Listeners, connections, requests and client quotas. */
export const networkDocumentation = {
  'advertised.listeners': 'Addresses that clients and other nodes use to connect, if they differ from listeners.',
  'client.quota.callback.class': 'Class that selects the quota of each client.',
  'connection.failed.authentication.delay.ms':
    'Milliseconds before a connection closes after failed authentication, which slows down password guessing.',
  'connections.max.idle.ms': 'Milliseconds without traffic after which a connection is closed.',
  'connections.max.reauth.ms':
    'Milliseconds after which a client must authenticate again or is disconnected; 0 disables this.',
  'controller.quota.window.num':
    'Number of time windows over which the quotas on partition creation and deletion are measured.',
  'controller.quota.window.size.seconds': 'Seconds per time window of the quotas on partition creation and deletion.',
  'delete.records.purgatory.purge.interval.requests':
    'Number of completed DeleteRecords requests in purgatory that triggers their removal.',
  'early.start.listeners':
    'Names of listeners that open before the broker is ready; if not set, those in controller.listener.names do.',
  'fetch.max.bytes':
    'Maximum bytes of records in a fetch response to a consumer; a single larger batch is still returned.',
  'fetch.purgatory.purge.interval.requests':
    'Number of completed Fetch requests in purgatory that triggers their removal.',
  'listener.security.protocol.map': 'Security protocol of each listener, written as NAME:PROTOCOL.',
  listeners: 'Addresses on which the node accepts connections, each written as NAME://host:port.',
  'max.connection.creation.rate': 'Maximum number of new connections accepted per second.',
  'max.connections': 'Maximum number of open connections.',
  'max.connections.per.ip': 'Maximum number of open connections from one IP address.',
  'max.connections.per.ip.overrides':
    'Limits for individual addresses, such as 10.0.0.7:100, that replace max.connections.per.ip.',
  'max.incremental.fetch.session.cache.slots':
    'Maximum number of incremental fetch sessions, which save consumers and followers from resending their partitions.',
  'max.request.partition.size.limit': 'Maximum number of partitions in a DescribeTopicPartitions response.',
  'num.network.threads':
    'The most threads that run TLS for the connections of a listener on a node with four cores or more, where listeners share them.',
  'producer.purgatory.purge.interval.requests':
    'Number of completed Produce requests in purgatory that triggers their removal.',
  'queued.max.request.bytes':
    'Total bytes of pending requests at which the node stops reading more; -1 derives the limit from available memory.',
  'queued.max.requests': 'Number of pending requests at which the node stops reading more.',
  'quota.window.num': 'Number of time windows over which client quotas are measured.',
  'quota.window.size.seconds': 'Seconds per time window of client quotas.',
  'request.timeout.ms':
    'Milliseconds that the broker waits for the response to a request of its own before the request fails.',
  'socket.connection.setup.timeout.max.ms':
    'Upper limit in milliseconds to which the connection timeout grows after repeated failures.',
  'socket.connection.setup.timeout.ms':
    'Timeout in milliseconds of the first attempt to connect to another node; it grows after each failure.',
  'socket.listen.backlog.size': 'Maximum number of new connections that can wait at a listener to be accepted.',
  'socket.receive.buffer.bytes':
    'Receive buffer of client sockets in bytes; with -1 or the default, the kernel adapts it.',
  'socket.request.max.bytes': 'Maximum bytes of a request; a client that sends a larger one is disconnected.',
  'socket.send.buffer.bytes': 'Send buffer of client sockets in bytes; with -1 or the default, the kernel adapts it.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
