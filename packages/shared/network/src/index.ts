export { ConnectionRate } from './core/connection-rate.ts';
export { ConnectionSlots } from './core/connection-slots.ts';
export type { FramePool } from './core/frame-pool.ts';
export { RequestBudget } from './core/request-budget.ts';
export { RequestQueue } from './core/request-queue.ts';
export { type RateWindows, SampledRate } from './core/sampled-rate.ts';
export { Listener, type ListenerOptions } from './host/listener.ts';
export { Mute } from './host/mute.ts';
export { openFramePool } from './host/open-frame-pool.ts';
export { canSetSocketBuffers, type SocketBuffers, setSocketBuffers } from './host/socket-buffers.ts';
export { tcpTransport } from './host/tcp-transport.ts';
export { type Acceptor, TlsAcceptor } from './host/tls-acceptor.ts';
export type { TlsSettings } from './host/tls-transport.ts';
export {
  type FrameHandler,
  type NetworkProbe,
  type PeerConnection,
  type ResponseChunks,
  type ServerListener,
  silentProbe,
} from './ports.ts';
export type { ClientTlsOptions } from './threads/messages.ts';
export { canMoveSockets, NetworkThreads } from './threads/network-threads.ts';
export type { TlsSession, Transport, TransportEvents, TransportFactory } from './transport.ts';
