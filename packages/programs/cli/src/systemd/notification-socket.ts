/**
 * Sends datagrams to the socket of a service manager, whose address is in `NOTIFY_SOCKET`. Source: sd_notify(3).
 *
 * Node has no datagram sockets of this kind. libc is called through `node:ffi`; where that is missing, the program
 * systemd-notify sends the message, which the service manager accepts only with `NotifyAccess=all`.
 */
import { loadLibc } from '@skarab/base';

/** Sends a message, and drops it if that fails. */
export type SendNotification = (message: string) => void;

const AF_UNIX = 1;
const SOCK_DGRAM = 2;
const SOCK_CLOEXEC = 0x80000;
const MSG_DONTWAIT = 0x40;
const MSG_NOSIGNAL = 0x4000;
/** The size of `struct sockaddr_un`. */
const ADDRESS_BYTES = 110;
const MAX_MESSAGE_BYTES = 1024;

interface SocketFunctions {
  socket(domain: number, type: number, protocol: number): number;
  sendto(fd: number, data: bigint, size: bigint, flags: number, address: bigint, addressSize: number): bigint;
}

/** `address` is an absolute path, or `@` and a name in Linux's abstract namespace. */
export function notificationSocket(address: string): SendNotification {
  return direct(address) ?? throughProgram(address);
}

function direct(address: string): SendNotification | undefined {
  const libc = loadLibc<SocketFunctions>({
    socket: { arguments: ['i32', 'i32', 'i32'], return: 'i32' },
    sendto: { arguments: ['i32', 'pointer', 'u64', 'i32', 'pointer', 'u32'], return: 'i64' },
  });
  if (libc === null) return undefined;
  // Keep the address and the message in one buffer that is allocated once, because the pointer to that buffer must stay
  // valid.
  const memory = Buffer.from(new ArrayBuffer(ADDRESS_BYTES + MAX_MESSAGE_BYTES));
  const pointer = libc.pointerTo(memory.buffer);
  new Uint16Array(memory.buffer, 0, 1)[0] = AF_UNIX;
  const addressSize = 2 + memory.write(address.replace(/^@/, '\0'), 2, ADDRESS_BYTES - 2);
  const fd = libc.functions.socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return undefined;
  return (message) => {
    const size = BigInt(memory.write(message, ADDRESS_BYTES));
    const data = pointer + BigInt(ADDRESS_BYTES);
    libc.functions.sendto(fd, data, size, MSG_DONTWAIT | MSG_NOSIGNAL, pointer, addressSize);
  };
}

function throughProgram(address: string): SendNotification {
  const { execFile } = process.getBuiltinModule('node:child_process');
  let last: Promise<void> = Promise.resolve();
  return (message) => {
    const env = { ...process.env, NOTIFY_SOCKET: address };
    const send = (): Promise<void> =>
      new Promise((resolve) => {
        execFile('systemd-notify', message.split('\n'), { env, timeout: 5000 }, () => resolve());
      });
    last = last.then(send);
  };
}
