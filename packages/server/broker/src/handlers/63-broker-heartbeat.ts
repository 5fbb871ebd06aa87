/**
 * BrokerHeartbeat (63), versions 0-2: keeps a broker alive, and lets it request to be fenced, unfenced or shut down
 * (KIP-631).
 *
 * v1 KIP-858 failed log directories; v2 KIP-1066 cordoned log directories.
 */
import type { ControllerApi } from '@skarab/metadata';
import { brokerHeartbeatApi, ErrorCode, newBrokerHeartbeatResponse } from '@skarab/protocol';
import type { BrokerConnections } from '../controller/broker-connections.ts';
import { authorizedCall } from '../controller/controller-handler.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function brokerHeartbeatHandler(
  controller: ControllerApi,
  connections: BrokerConnections,
): HandlerOf<typeof brokerHeartbeatApi> {
  const call = authorizedCall(controller, 'processBrokerHeartbeat', 'CLUSTER_ACTION');
  return {
    api: brokerHeartbeatApi,
    handle: async (context, request) => {
      const response = await call(context, request);
      // Track the connection only if the heartbeat was accepted. Otherwise any peer could send a heartbeat with a
      // broker's ID and then disconnect, which would make that broker look failed.
      if (response.errorCode === ErrorCode.NONE)
        connections.onHeartbeat(context.connection, request.brokerId, Number(request.brokerEpoch));
      return response;
    },
    failure: (_request, errorCode) => newBrokerHeartbeatResponse({ errorCode }),
  };
}
